package io.flotilla.raft.host;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.flotilla.base.call.NodeMessages;
import io.flotilla.base.check.Crc;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.WholeFile;
import io.flotilla.internal.v1.IdentityRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** {@code identity.json}: replaced as a whole, so that it is always the old or the new one. */
public final class IdentityFile {
  /** Its name in the data directory. */
  public static final String NAME = "identity.json";

  private static final int FORMAT = 1;
  private static final int BYTES_MAX = 1 << 20;

  private final WholeFile file;

  /** The identity on {@code disk}, if there is one. */
  public IdentityFile(Disk disk) {
    this.file = new WholeFile(disk, "", NAME, ".next");
  }

  /** Reads the identity; empty for an unused directory. */
  public Optional<Identity> read() throws DiskException, StartFailure {
    Optional<ByteBuffer> bytes = file.read(BYTES_MAX);
    if (bytes.isEmpty()) {
      return Optional.empty();
    }
    try {
      IdentityRecord.Builder record = IdentityRecord.newBuilder();
      JsonFormat.parser().merge(StandardCharsets.UTF_8.decode(bytes.get()).toString(), record);
      if (record.getFormat() != FORMAT) {
        throw new StartFailure(
            NAME + " has format " + record.getFormat() + ", this version knows " + FORMAT);
      }
      int checksum = record.getChecksum();
      if (checksum != Crc.of(record.clearChecksum().build().toByteArray())) {
        throw new StartFailure(NAME + " is damaged: its checksum does not match");
      }
      return Optional.of(decode(record.build()));
    } catch (InvalidProtocolBufferException malformed) {
      throw new StartFailure(NAME + " is not readable: " + malformed.getMessage());
    }
  }

  /** Makes {@code identity} the durable one. */
  void write(Identity identity) throws DiskException {
    try {
      String json = JsonFormat.printer().alwaysPrintFieldsWithNoPresence().print(encode(identity));
      file.write(ByteBuffer.wrap((json + "\n").getBytes(StandardCharsets.UTF_8)));
    } catch (InvalidProtocolBufferException impossible) {
      throw new AssertionError(impossible);
    }
  }

  private static Identity decode(IdentityRecord record) {
    return new Identity(
        record.getNode(),
        record.getStore(),
        record.getCluster(),
        record.getControllersList().stream().map(NodeMessages::node).toList(),
        record.getShards(),
        record.getReplicas(),
        record.getAdmission(),
        record.getSeats());
  }

  private static IdentityRecord encode(Identity identity) {
    IdentityRecord.Builder record =
        IdentityRecord.newBuilder()
            .setFormat(FORMAT)
            .setNode(identity.node())
            .setStore(identity.store())
            .setCluster(identity.cluster())
            .setShards(identity.shards())
            .setReplicas(identity.replicas())
            .setAdmission(identity.admission())
            .setSeats(identity.seats());
    identity.controllers().forEach(each -> record.addControllers(NodeMessages.voter(each)));
    return record.setChecksum(Crc.of(record.build().toByteArray())).build();
  }
}
