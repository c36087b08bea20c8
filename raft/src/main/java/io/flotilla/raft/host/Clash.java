package io.flotilla.raft.host;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.WholeFile;
import io.flotilla.base.text.Printable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Stops a node that the controller has rejected because a running node has its id or its address.
 *
 * <p>The controller cannot tell a twin, which runs on a copied configuration or data directory,
 * from the replacement of a dead machine, except that the twin comes while the real node responds.
 * A twin that kept asking would be admitted at the real node's next restart, and that node's
 * replicas would count as lost. So the first rejection is final. A file in the twin's directory
 * records it, because a supervisor starts the process again.
 */
public final class Clash {
  /** Ends the controller's rejection of a twin. Every release words it so. */
  public static final String OF_IDS = "; ids are unique";

  /** Ends the rejection of a node that advertises another node's address. */
  public static final String OF_ADDRESSES = "; addresses are unique";

  private static final String FILE = "TWIN";
  private static final int BYTES_MAX = 1_024;

  private Clash() {}

  /**
   * Reports a rejected registration to {@code listener}. On the loop.
   *
   * @return whether the node may ask again; otherwise it fails
   */
  public static boolean mayRetry(String rejection, Seams seams, NodeListener listener) {
    if (rejection.endsWith(OF_IDS)) {
      seams.fileLoop().execute(() -> mark(rejection, seams, listener));
      return false;
    }
    if (rejection.endsWith(OF_ADDRESSES)) {
      listener.failed(rejection + ", so correct advertise.client and advertise.peer");
      return false;
    }
    listener.refused(rejection);
    return true;
  }

  /** Refuses the data directory of a twin. */
  static void check(Disk disk) throws DiskException, StartFailure {
    Optional<ByteBuffer> mark = file(disk).read(BYTES_MAX);
    if (mark.isPresent()) {
      String rejection = StandardCharsets.UTF_8.decode(mark.get()).toString().strip();
      throw new StartFailure(advice(Printable.of(rejection)));
    }
  }

  private static void mark(String rejection, Seams seams, NodeListener listener) {
    String line = advice(rejection) + save(rejection, seams.disk());
    seams.loop().execute(() -> listener.failed(line));
  }

  /** Returns what to add to the node's last line. */
  private static String save(String rejection, Disk disk) {
    try {
      file(disk).write(ByteBuffer.wrap((rejection + "\n").getBytes(StandardCharsets.UTF_8)));
      return "";
    } catch (DiskException failure) {
      return "; do not start it again as it is (" + failure.getMessage() + ")";
    }
  }

  private static String advice(String rejection) {
    return "the cluster has rejected this data directory as a twin ("
        + rejection
        + "); start with an empty directory, and either set another node.id or stop that node"
        + " first";
  }

  private static WholeFile file(Disk disk) {
    return new WholeFile(disk, "", FILE, ".next");
  }
}
