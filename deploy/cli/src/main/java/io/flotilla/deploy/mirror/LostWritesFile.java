package io.flotilla.deploy.mirror;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import io.flotilla.base.text.Plural;
import io.flotilla.base.text.Reasons;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.line.LostLine;
import io.flotilla.copies.mirror.LostWriteSink;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.DraftFile;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/** Saves lost writes as lines of JSON. It never replaces a file, which may be their only copy. */
final class LostWritesFile implements LostWriteSink, AutoCloseable {
  private final Path file;
  private final Shell shell;

  private Optional<DraftFile> part = Optional.empty();

  /** The sum of a list's hashes, which does not depend on the order of the shards. */
  private long digest;

  private OptionalLong savedDigest = OptionalLong.empty();

  /** A mirror may need the file only after months, so a bad place is refused now. */
  LostWritesFile(Path file, Shell shell) {
    this.file = file.toAbsolutePath();
    this.shell = shell;
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw CommandFailure.usage("%s: is not a regular file", file);
    }
    open();
    close();
  }

  @Override
  public String name() {
    return file.normalize().toString();
  }

  @Override
  public void begin(LostLine.Header header) {
    open();
    try {
      LostLine.write(part.orElseThrow().out(), header);
      part.orElseThrow().out().write('\n');
    } catch (IOException failure) {
      throw unsaved(failure);
    }
  }

  private void open() {
    close();
    digest = 0;
    try {
      part = Optional.of(new DraftFile(file, ".flotilla-lost-"));
    } catch (IOException failure) {
      throw CommandFailure.usage("%s: its folder is missing, or takes no new file", file);
    }
  }

  @Override
  public void add(LostLine.Write write) {
    try {
      LostLine.write(part.orElseThrow().out(), write);
      part.orElseThrow().out().write('\n');
      // The other fields of a line may differ when the same writes are found again.
      HashingOutputStream change =
          new HashingOutputStream(Hashing.murmur3_128(), OutputStream.nullOutputStream());
      JsonLine.write(change, write.change());
      digest += change.hash().asLong();
    } catch (IOException failure) {
      throw unsaved(failure);
    }
  }

  @Override
  public void finish(long writes) {
    // A mirror that starts anew after a failure finds the same writes again.
    if (savedDigest.equals(OptionalLong.of(digest))) {
      close();
      return;
    }
    Path target = file;
    for (int number = 2; Files.exists(target); number++) {
      target = file.resolveSibling(file.getFileName() + "." + number);
    }
    try (FileChannel folder = FileChannel.open(file.resolveSibling(""))) {
      part.orElseThrow().saveAs(target);
      folder.force(true);
    } catch (IOException failure) {
      throw unsaved(failure);
    }
    close();
    savedDigest = OptionalLong.of(digest);
    shell.say("saved %s in %s", Plural.of(writes, "lost write"), target);
    shell.say("to replay them, run flotilla import --format jsonl with that file at the primary");
  }

  /** Drops a list that is not finished. */
  @Override
  public void close() {
    try {
      if (part.isPresent()) {
        part.get().close();
      }
      part = Optional.empty();
    } catch (IOException failure) {
      throw unsaved(failure);
    }
  }

  private CommandFailure unsaved(IOException failure) {
    return CommandFailure.of(
        Exit.UNAVAILABLE, "%s: %s; no write was undone", file, Reasons.of(failure));
  }
}
