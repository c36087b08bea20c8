package io.flotilla.deploy.data;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.deploy.command.ByteEscapes;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Destination;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.JsonText;
import io.flotilla.deploy.view.Table;
import java.io.IOException;
import java.io.PrintStream;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Prints rows as lines with a tab between key and value, or as a JSON array. If another program may
 * read the lines, it warns once of each way in which that program would get other records.
 */
final class RowPrinter {
  /** What xargs splits at or removes, and what a command takes for an option. */
  private static final Pattern CHANGED_BY_XARGS = Pattern.compile("^-|[ '\"\\\\]");

  private final Shell shell;
  private final PrintStream out;
  private final boolean isJson;
  private final Set<String> warnings = new HashSet<>();
  private boolean isEmpty = true;

  RowPrinter(Shell shell, Table.Format format) {
    this.shell = shell;
    this.out = shell.out();
    this.isJson = format == Table.Format.JSON;
  }

  void row(JsonLine.Change record) throws IOException {
    if (isJson) {
      separate();
      JsonLine.writeShown(out, record);
    } else {
      if (record.isCollection()) {
        warn(
            "some keys hold collections, and these lines lack their elements; 'export' keeps them");
      }
      if (record.expiresAt() != 0) {
        warn("some keys expire, and these lines do not say when; 'export' keeps expiry times");
      }
      String line =
          ByteEscapes.escaped(record.key())
              + "\t"
              + (record.isCollection()
                  ? "(collection)"
                  : ByteEscapes.escaped(record.value().orElseThrow()))
              + "\n";
      if (line.contains("\\")) {
        warn(
            "some bytes are written as \\\\ or \\xHH; 'import --escaped' reads them back, and 'export' needs no escapes");
      }
      out.print(line);
    }
  }

  void key(ByteString key) {
    if (isJson) {
      separate();
      out.writeBytes(
          JsonText.bytes(json -> {
            json.writeStartObject();
            JsonLine.field(json, "key", key);
            json.writeEndObject();
          }));
    } else {
      String line = ByteEscapes.escaped(key);
      if (CHANGED_BY_XARGS.matcher(line).find()) {
        warn(
            "some keys would not reach another command unchanged; use 'scan --keys-only --null | xargs -0 flotilla COMMAND --'");
      }
      out.print(line + "\n");
    }
  }

  /** Prints the key's own bytes and a zero byte. */
  void terminatedKey(ByteString key) throws IOException {
    if (Bytes.contains(key.toByteArray(), (byte) 0)) {
      throw CommandFailure.of(
          Exit.NO,
          "the list stops before the key '%s', which holds a zero byte; use -o json",
          ByteEscapes.escaped(key));
    }
    if (key.byteAt(0) == '-') {
      warn("a key begins with a dash, so the command that gets it needs -- before its keys");
    }
    key.writeTo(out);
    out.write(0);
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

  private void warn(String warning) {
    if (shell.destination() != Destination.SCREEN && warnings.add(warning)) {
      shell.warn(warning);
    }
  }
}
