package io.flotilla.deploy.view;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.flotilla.base.text.ControlEscapes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.Collection;

/** A value that can write itself as JSON. */
public interface JsonText {
  /** Writes one value. */
  void write(JsonGenerator json) throws IOException;

  /** Prints {@code text} on a line of its own. */
  static void print(PrintStream out, JsonText text) throws IOException {
    out.write(bytes(text));
    out.println();
  }

  /** Writes a field with an array of numbers or of strings. */
  static void array(JsonGenerator json, String name, Collection<?> values) throws IOException {
    json.writeArrayFieldStart(name);
    for (Object value : values) {
      json.writeObject(value);
    }
    json.writeEndArray();
  }

  /** The UTF-8 bytes of {@code text}. */
  static byte[] bytes(JsonText text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JsonGenerator json = new JsonFactory().createGenerator(out)) {
      text.write(json);
    } catch (IOException e) {
      throw new UncheckedIOException("a buffer in memory failed", e);
    }
    return ControlEscapes.of(out.toByteArray());
  }
}
