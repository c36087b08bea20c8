package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.deploy.view.JsonText;
import io.flotilla.deploy.view.Table;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Locale;

/** Prints rows as lines with a tab between key and value, or as a JSON array. */
final class RowPrinter {
  private final PrintStream out;
  private final boolean isJson;
  private boolean isEmpty = true;

  RowPrinter(PrintStream out, Table.Format format) {
    this.out = out;
    this.isJson = format == Table.Format.JSON;
  }

  void row(ByteString key, ByteString value) throws IOException {
    if (isJson) {
      separate();
      JsonLine.write(out, key, value);
    } else {
      out.print(printable(key) + "\t" + printable(value) + "\n");
    }
  }

  void key(ByteString key) {
    if (isJson) {
      separate();
      out.writeBytes(
          JsonText.bytes(
              json -> {
                json.writeStartObject();
                JsonLine.field(json, "key", key);
                json.writeEndObject();
              }));
    } else {
      out.print(printable(key) + "\n");
    }
  }

  void end() {
    if (isJson) {
      out.print(isEmpty ? "[]\n" : "]\n");
    }
  }

  private void separate() {
    out.print(isEmpty ? '[' : ',');
    isEmpty = false;
  }

  private static String printable(ByteString bytes) {
    StringBuilder text = new StringBuilder();
    if (bytes.isValidUtf8()) {
      bytes.toStringUtf8().codePoints().forEach(point -> appendPoint(text, point));
    } else {
      for (byte each : bytes.toByteArray()) {
        appendPoint(text, each >= ' ' && each < 0x7f ? each : -(each & 0xff));
      }
    }
    return text.toString();
  }

  /** Appends a character, escaped if needed. A negative value is a raw byte. */
  private static void appendPoint(StringBuilder text, int point) {
    if (point == '\\') {
      text.append("\\\\");
    } else if (point <= 0 || Character.isISOControl(point)) {
      text.append(String.format(Locale.ROOT, "\\x%02x", Math.abs(point)));
    } else {
      text.appendCodePoint(point);
    }
  }
}
