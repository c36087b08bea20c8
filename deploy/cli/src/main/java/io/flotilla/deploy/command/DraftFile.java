package io.flotilla.deploy.command;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A file that only its owner can read, and that gets its name when it is whole and on disk. */
public final class DraftFile implements Closeable {
  private final Path path;
  private final FileChannel channel;
  private final OutputStream out;

  /** Begins a hidden file, whose name has this prefix, beside the absolute path {@code target}. */
  public DraftFile(Path target, String prefix) throws IOException {
    path = Files.createTempFile(target.resolveSibling(""), prefix, "");
    path.toFile().deleteOnExit();
    channel = FileChannel.open(path, StandardOpenOption.WRITE);
    out = new BufferedOutputStream(Channels.newOutputStream(channel));
  }

  public OutputStream out() {
    return out;
  }

  /** Gives the file a name in its folder. */
  public void saveAs(Path target, CopyOption... options) throws IOException {
    out.flush();
    channel.force(true);
    Files.move(path, target, options);
  }

  /** Drops the file unless it is saved. */
  @Override
  public void close() throws IOException {
    channel.close();
    Files.deleteIfExists(path);
  }
}
