package io.flotilla.copies.storage;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.UnaryOperator;

/** A stream whose failures are replaced by ones that name their file and their meaning. */
final class TranslatedInput extends FilterInputStream {
  private final UnaryOperator<IOException> translation;

  TranslatedInput(InputStream in, UnaryOperator<IOException> translation) {
    super(in);
    this.translation = translation;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return readNBytes(one, 0, 1) == 1 ? Byte.toUnsignedInt(one[0]) : -1;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    try {
      return in.read(bytes, offset, length);
    } catch (IOException failure) {
      throw translation.apply(failure);
    }
  }
}
