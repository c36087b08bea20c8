package io.flotilla.sim;

import io.flotilla.base.check.Check;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The in-memory disk of one node, with injectable faults.
 *
 * <p>Calls charge their time to the running task; outside tasks they are free. A killed process
 * leaves its writes in the page cache; a power loss keeps any subset of unsynced sectors and names.
 * Calls of a dead process throw {@link SimCrash}. One thread.
 */
public final class SimDisk implements Disk {
  private final Simulation simulation;
  private final SimNode node;
  private final RandomGenerator random;
  private final DiskFaultInjector calls;
  private final SimMappings mappings;
  private final SimNamespace names = new SimNamespace();
  private final Map<String, ProcessRun> locks = new TreeMap<>();
  private long capacity = 1L << 40;
  private long used;
  private long written;
  private boolean isCopyOnWrite;
  private boolean hasFlipped;

  SimDisk(Simulation simulation, SimNode node) {
    this.simulation = simulation;
    this.node = node;
    this.random = simulation.random(node.name() + "/disk");
    this.calls = new DiskFaultInjector(simulation, node, random);
    this.mappings = new SimMappings(simulation);
  }

  // --- the seam ---

  @Override
  public DiskFile create(String path) throws DiskException {
    String name = plain(path);
    calls.admit(DiskCall.CREATE, name);
    calls.begin(IoKind.NAME, name.hashCode(), 0);
    requireNew(name);
    if (writableBytes(0) == 0) {
      throw full("create " + name);
    }
    SimInode inode = new SimInode(false);
    names.add(name, inode);
    return new SimFile(this, node.life(), inode, name);
  }

  @Override
  public DiskFile open(String path) throws DiskException {
    String name = plain(path);
    calls.admit(DiskCall.OPEN, name);
    return new SimFile(this, node.life(), file(name), name);
  }

  @Override
  public boolean exists(String path) throws DiskException {
    String name = plain(path);
    calls.admit(DiskCall.EXISTS, name);
    return name.equals(SimNamespace.ROOT) || names.find(name).isPresent();
  }

  @Override
  public void createDirectories(String path) throws DiskException {
    String name = plain(path);
    if (name.equals(SimNamespace.ROOT) || names.isDirectory(name)) {
      calls.alive();
      return;
    }
    createDirectories(SimNamespace.parent(name));
    calls.admit(DiskCall.CREATE, name);
    calls.begin(IoKind.NAME, name.hashCode(), 0);
    requireNew(name);
    names.add(name, new SimInode(true));
  }

  @Override
  public List<String> list(String directory) throws DiskException {
    calls.admit(DiskCall.LIST, directory);
    return names.list(plain(directory));
  }

  @Override
  public void link(String existing, String path) throws DiskException {
    String name = plain(path);
    calls.admit(DiskCall.CREATE, name);
    calls.begin(IoKind.NAME, name.hashCode(), 0);
    SimInode inode = file(plain(existing));
    requireNew(name);
    inode.links++;
    names.add(name, inode);
  }

  @Override
  public boolean isLinked(String path) throws DiskException {
    calls.admit(DiskCall.EXISTS, path);
    return file(plain(path)).links > 1;
  }

  @Override
  public void rename(String from, String to) throws DiskException {
    String source = plain(from);
    String target = plain(to);
    calls.admit(DiskCall.RENAME, target);
    calls.begin(IoKind.NAME, target.hashCode(), 0);
    SimInode inode = file(source);
    if (!names.isDirectory(SimNamespace.parent(target)) || names.isDirectory(target)) {
      throw broken("cannot rename to " + to);
    }
    if (!source.equals(target)) {
      names.find(target).ifPresent(this::unlinked);
      names.move(source, target, inode);
    }
  }

  @Override
  public void delete(String path) throws DiskException {
    String name = plain(path);
    calls.admit(DiskCall.DELETE, name);
    calls.begin(IoKind.NAME, name.hashCode(), 0);
    if (names.isDirectory(name) && !names.list(name).isEmpty()) {
      throw broken("directory not empty: " + path);
    }
    if (names.find(name).isPresent()) {
      SimInode inode = names.find(name).get();
      unlinked(inode);
      names.remove(name, inode);
    }
  }

  @Override
  public void dirSync(String directory) throws DiskException {
    String name = plain(directory);
    calls.admit(DiskCall.DIR_SYNC, name);
    calls.begin(IoKind.DIR_SYNC, name.hashCode(), 0);
    if (!names.isDirectory(name)) {
      throw broken("no directory: " + directory);
    }
    names.sync(name);
  }

  @Override
  public long freeSpace() throws DiskException {
    calls.admit(DiskCall.FREE_SPACE, SimNamespace.ROOT);
    return Math.max(0, capacity - used);
  }

  @Override
  public Lock lock(String path) throws DiskException {
    String name = plain(path);
    calls.admit(DiskCall.LOCK, name);
    if (locks.containsKey(name)) {
      throw broken("locked by another process: " + path);
    }
    if (names.find(name).isEmpty()) {
      requireNew(name);
      names.add(name, new SimInode(false));
    }
    ProcessRun life = node.life();
    locks.put(name, life);
    return () -> locks.remove(name, life);
  }

  // --- fault injection and inspection ---

  /** How long its calls take from now on. */
  public void timing(DiskTiming changed) {
    calls.timing(changed);
  }

  /** Multiplies the time of every call: 1 is normal. */
  public void slow(long factor) {
    simulation.note(node, "disk slow", factor);
    calls.slow(factor);
  }

  /** For {@code forNanos}, each sync takes {@code eachNanos} longer. None outlasts that time. */
  public void delaySyncs(long eachNanos, long forNanos) {
    calls.delaySyncs(eachNanos, simulation.now() + forNanos);
  }

  /** Sets the capacity. If it is below the used space, nothing more can be allocated. */
  public void capacity(long bytes) {
    simulation.note(node, "disk capacity", bytes);
    capacity = bytes;
  }

  /**
   * Makes it a copy-on-write file system: a write needs free space also where it overwrites, and so
   * does a new file. The replaced pages are free again after the write.
   */
  public void copyOnWrite() {
    isCopyOnWrite = true;
  }

  public boolean isCopyOnWrite() {
    return isCopyOnWrite;
  }

  /** Bytes in use, in whole pages. */
  public long used() {
    return used;
  }

  /** Bytes of all successful writes, including the zeros of preallocations. */
  public long written() {
    return written;
  }

  void wrote(long bytes) {
    written += bytes;
  }

  /** Lets the {@code n}-th call of {@code kind} from now on fail, 1 being the next. */
  public void fail(IoKind kind, int n) {
    calls.fail(kind, n);
  }

  /** Lets calls fail until the next outage, such as {@link DiskOutage#NONE}, replaces this one. */
  public void outage(DiskOutage outage) {
    calls.outage(outage);
    mappings.outage(outage);
  }

  /** Whether a bit has ever flipped, or a read has ever met an I/O error. */
  public boolean hasShownDamage() {
    return hasFlipped || calls.hasFailedRead();
  }

  /** The number of mutating calls, across restarts. */
  public long mutations() {
    return calls.mutations();
  }

  /**
   * Crashes the node at the {@code n}-th mutating call from now, 1 being the next.
   *
   * <p>If that is a write, any prefix of it may have reached the page cache.
   */
  public void crashBefore(long n, boolean powerLoss) {
    calls.crashBefore(n, powerLoss);
  }

  /** Whether a crash asked for by {@link #crashBefore} is still to come. */
  public boolean isCrashPending() {
    return calls.isCrashPending();
  }

  /** Flips one bit of a file, even in synced data. */
  public void flipBit(String path, long bit) {
    SimInode inode = names.find(path).orElseThrow();
    Check.that(bit >= 0 && bit < inode.size() * 8, "no such bit");
    simulation.note(node, "bit flip", bit);
    simulation.meter().count("flotilla_sim_bit_flips_total", 1);
    hasFlipped = true;
    inode.flip(bit);
  }

  /** Deletes everything, as if the disk was replaced. The node must be dead. */
  public void wipe() {
    Check.that(!node.isAlive(), "a disk is replaced while the node is off");
    simulation.note(node, "disk wiped", 0);
    names.wipe();
    used = 0;
  }

  /** A copy of all files as they are now; works on a dead node too. */
  public DiskImage image() {
    return new DiskImage(names);
  }

  /** Replaces all files by those of {@code image}; only while the node is dead. */
  public void restore(DiskImage image) {
    wipe();
    image.copyTo(names);
    recount();
  }

  /** Paths of all files, sorted; works on a dead node too. */
  public List<String> files() {
    List<String> files = new ArrayList<>();
    names
        .all()
        .forEach((path, inode) -> {
          if (!inode.directory) {
            files.add(path);
          }
        });
    return files;
  }

  /** Length of a file; works on a dead node too. */
  public long length(String path) {
    return names.find(path).orElseThrow().size();
  }

  /**
   * One byte of a file, from 0 to 255, or -1 if there is none. It costs no time and never fails.
   */
  public int peek(String path, long offset) {
    ByteBuffer one = ByteBuffer.allocate(1);
    int read = names.find(path).map(inode -> inode.read(offset, one)).orElse(0);
    return read == 1 ? Byte.toUnsignedInt(one.get(0)) : -1;
  }

  /** One number for all names and contents, to compare two disks. */
  public long digest() {
    long[] digest = {0};
    names
        .all()
        .forEach((path, inode) ->
            digest[0] = Trace.mix(Trace.mix(digest[0], path.hashCode()), inode.digest()));
    return digest[0];
  }

  // --- for files and nodes ---

  DiskFaultInjector calls() {
    return calls;
  }

  SimMappings mappings() {
    return mappings;
  }

  DiskException.Broken broken(String message) {
    return new DiskException.Broken(node.name() + ": " + message);
  }

  DiskException.Full full(String what) {
    return new DiskException.Full(node.name() + ": no space to " + what);
  }

  /** How many bytes of one write at {@code position} find new pages, if they need any. */
  long writableBytes(long position) {
    long freePages = (capacity - used) / SimInode.PAGE;
    return isCopyOnWrite
        ? Math.max(0, freePages * SimInode.PAGE - position % SimInode.PAGE)
        : Long.MAX_VALUE;
  }

  /** Claims or returns space for a file that changes its length; false if there is not enough. */
  boolean resize(SimInode inode, long length) {
    long growth = SimInode.occupied(length) - SimInode.occupied(inode.size());
    if (growth > 0 && used + growth > capacity) {
      simulation.meter().count("flotilla_sim_disk_full_total", 1);
      return false;
    }
    used += inode.links > 0 ? growth : 0;
    return true;
  }

  RandomGenerator random() {
    return random;
  }

  /** Releases the locks of the dead process. A power loss also drops the page cache. */
  void died(boolean powerLoss) {
    locks.clear();
    mappings.clear();
    if (powerLoss) {
      // Keeping all, none or some of the unsynced data exercises different code.
      double keep = random.nextInt(4) * 0.5 - 0.25;
      names.losePower(random, keep);
      double torn = simulation.faults().io().tornSector();
      names.all().values().forEach(inode -> inode.losePower(random, keep, torn));
    }
    recount();
  }

  private void recount() {
    used = 0;
    names.all().values().forEach(inode -> inode.links = 0);
    for (SimInode inode : names.all().values()) {
      if (inode.links++ == 0) {
        used += SimInode.occupied(inode.size());
      }
    }
  }

  private void unlinked(SimInode inode) {
    if (--inode.links == 0) {
      used -= SimInode.occupied(inode.size());
    }
  }

  private String plain(String path) throws DiskException {
    if (!SimNamespace.isPlain(path)) {
      throw broken("not a plain relative path: " + path);
    }
    return path;
  }

  private SimInode file(String name) throws DiskException {
    SimInode inode = names.find(name).orElseThrow(() -> broken("no such file: " + name));
    if (inode.directory) {
      throw broken("is a directory: " + name);
    }
    return inode;
  }

  private void requireNew(String name) throws DiskException {
    if (name.equals(SimNamespace.ROOT) || names.find(name).isPresent()) {
      throw broken("exists: " + name);
    }
    if (!names.isDirectory(SimNamespace.parent(name))) {
      throw broken("no directory for " + name);
    }
  }
}
