package io.flotilla.client.request;

import com.google.protobuf.ByteString;

/** Turns an application's text into bytes. Pure. */
public final class Utf8 {
  private Utf8() {}

  /**
   * Throws INVALID_ARGUMENT for half of a surrogate pair. The JDK would write a question mark for
   * it, so different texts would share their bytes.
   */
  public static ByteString encode(String text) {
    for (int index = 0; index < text.length(); index++) {
      if (Character.isSurrogate(text.charAt(index))) {
        if (!Character.isSupplementaryCodePoint(text.codePointAt(index))) {
          throw Requests.invalid(
              "the text has half of a surrogate pair at index "
                  + index
                  + ", as when an emoji is split, and UTF-8 cannot store that");
        }
        index++;
      }
    }
    return ByteString.copyFromUtf8(text);
  }
}
