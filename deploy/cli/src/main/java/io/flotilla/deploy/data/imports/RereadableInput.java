package io.flotilla.deploy.data.imports;

import io.flotilla.base.text.Reasons;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.InputFile;
import io.flotilla.deploy.command.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * An input that can be read again. A pipe is copied to a temporary file while it is read. On Unix
 * that file has no name, so a killed process leaves nothing behind. One thread.
 */
final class RereadableInput extends InputStream {
  private final InputFile file;
  private final Shell shell;
  private final InputStream in;
  private final boolean isPipe;
  private InputStream reopened = InputStream.nullInputStream();
  private Optional<FileChannel> copy = Optional.empty();

  RereadableInput(InputFile file, Shell shell) {
    this.file = file;
    this.shell = shell;
    this.in = file.open(shell);
    this.isPipe = !file.isRegular();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int count = in.read(target, offset, length);
    if (isPipe && count > 0) {
      keep(ByteBuffer.wrap(target, offset, count));
    }
    return count;
  }

  /**
   * The content from its start; of a pipe, as far as it was read. The result serves until the next
   * call, and the caller must not close it.
   */
  InputStream again() throws IOException {
    if (copy.isPresent()) {
      return Channels.newInputStream(copy.get().position(0));
    }
    reopened.close();
    reopened = isPipe ? InputStream.nullInputStream() : file.open(shell);
    return reopened;
  }

  @Override
  public void close() throws IOException {
    try (in) {
      reopened.close();
      if (copy.isPresent()) {
        copy.get().close();
      }
    }
  }

  private void keep(ByteBuffer bytes) {
    try {
      if (copy.isEmpty()) {
        copy = Optional.of(temporaryFile());
      }
      while (bytes.hasRemaining()) {
        copy.get().write(bytes);
      }
    } catch (IOException refused) {
      throw CommandFailure.usage(
          "cannot write a temporary copy of %s: %s; set TMPDIR; nothing was imported",
          file, Reasons.of(refused));
    }
  }

  private FileChannel temporaryFile() throws IOException {
    String named = shell.env().getOrDefault("TMPDIR", "");
    Path directory = Path.of(named.isEmpty() ? System.getProperty("java.io.tmpdir") : named);
    return FileChannel.open(
        Files.createTempFile(directory, "flotilla-import-", ""),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }
}
