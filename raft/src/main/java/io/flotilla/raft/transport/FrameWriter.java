package io.flotilla.raft.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.core.message.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the messages of a turn and writes them as one frame, into one array that is large enough
 * from the start: entries are copied once between the log and the network.
 */
final class FrameWriter {
  /** Magic and numbers of a header, each in its longest form. */
  private static final int HEADER_BYTES_MAX = 69;

  private static final int CHAR_BYTES_MAX = 3;

  /** A group's id and the numbers of two replicas, each in its longest form. */
  private static final int GROUP_BYTES_MAX = 40;

  private final FrameHeader header;
  private final List<Frame.Item> messages = new ArrayList<>();
  private int bytesMax;

  FrameWriter(FrameHeader header) {
    this.header = header;
    this.bytesMax = HEADER_BYTES_MAX + CHAR_BYTES_MAX * header.cluster().length();
  }

  void add(GroupId group, int from, int to, Message message) {
    messages.add(new Frame.Item(group, from, to, message));
    bytesMax = Math.addExact(bytesMax, GROUP_BYTES_MAX + MessageCodec.bytesMax(message));
  }

  /** The data directory that the frame is addressed to. */
  long toStore() {
    return header.toStore();
  }

  int messages() {
    return messages.size();
  }

  /** A close upper bound of the frame's size. */
  int bytesMax() {
    return bytesMax;
  }

  /** The frame. */
  ByteString frame() {
    byte[] bytes = new byte[bytesMax];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      write(header, out);
      for (Frame.Item each : messages) {
        out.writeInt32NoTag(each.group().gid());
        out.writeInt64NoTag(each.group().incarnation());
        out.writeInt32NoTag(each.from());
        out.writeInt32NoTag(each.to());
        MessageCodec.write(each.message(), out);
      }
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return UnsafeByteOperations.unsafeWrap(bytes, 0, out.getTotalBytesWritten());
  }

  private static void write(FrameHeader header, CodedOutputStream out) throws IOException {
    out.writeFixed32NoTag(Frame.MAGIC);
    out.writeStringNoTag(header.cluster());
    out.writeInt32NoTag(header.from());
    out.writeFixed64NoTag(header.fromStore());
    out.writeFixed64NoTag(header.life());
    out.writeInt32NoTag(header.to());
    out.writeFixed64NoTag(header.toStore());
    out.writeUInt32NoTag(header.writeDelayMillis());
    out.writeFixed64NoTag(header.promiseNanos());
  }
}
