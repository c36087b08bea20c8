package io.flotilla.copies;

import io.flotilla.copies.line.JsonLine;
import java.io.IOException;

/** Saved records and deletions, which can be read several times. */
public interface Records {
  /** Passes them all to {@code sink}. */
  void write(JsonLine.Sink sink) throws IOException;
}
