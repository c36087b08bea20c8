package io.flotilla.shardkv.redis.pages;

import static io.flotilla.shardkv.redis.pages.PageFault.requireIntact;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A node of the tree. The entries of a leaf are elements. Those of an inner page are the lowest key
 * that belongs to a child, which means nothing for the first, and its {@link PageRef}. Entries stay
 * encoded, so that a page takes little more memory than its row. Immutable.
 */
public final class Page {
  /** Each change reads two fields of each entry above it, which must not cost a buffer each. */
  private static final VarHandle LONG_AT =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  static final Page EMPTY = of(0, List.of());

  /** A level more needs at least twice the insertions. */
  private static final int HEIGHT_MAX = 48;

  /** With this bound on a child, no sum over a page overflows. */
  private static final long CHILD_BYTES_MAX = 1L << 46;

  private static final int LENGTH_BYTES_MAX = 3;

  /** An entry, with the child itself if that has changed. */
  record Entry(ByteString key, ByteString value, @Nullable Page changed) {
    static Entry above(ByteString key, Page child) {
      return new Entry(key, child.refAs(0, 0).encode(), child);
    }

    Entry withKey(ByteString other) {
      return new Entry(other, value, changed);
    }
  }

  /** 0 for a leaf. */
  final int height;

  /** As in {@link PageRef}. */
  final long count;

  final long bytes;

  private final byte[] data;

  /** Where each entry begins, and the last one ends. */
  private final int[] starts;

  /** For each entry of an inner page, its child if that has changed. */
  private final @Nullable Page[] changed;

  private Page(int height, byte[] data, int[] starts, @Nullable Page[] changed) {
    this.height = height;
    this.data = data;
    this.starts = starts;
    this.changed = changed;
    long elements = height == 0 ? size() : 0;
    long leafBytes = height == 0 ? data.length : 0;
    for (int i = 0; i < changed.length; i++) {
      elements += countOf(i);
      leafBytes += refField(i, PageRef.BYTES_OFFSET);
    }
    this.count = elements;
    this.bytes = leafBytes;
  }

  static Page of(int height, List<Entry> entries) {
    int[] starts = new int[entries.size() + 1];
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      starts[i + 1] = starts[i] + framed(entry.key.size()) + framed(entry.value.size());
    }
    ByteBuffer out = ByteBuffer.allocate(starts[entries.size()]);
    @Nullable Page[] changed = new Page[height == 0 ? 0 : entries.size()];
    for (Entry entry : entries) {
      putFramed(out, entry.key);
      putFramed(out, entry.value);
    }
    for (int i = 0; i < changed.length; i++) {
      changed[i] = entries.get(i).changed;
    }
    return new Page(height, out.array(), starts, changed);
  }

  /** The stamp in a page's row; 0 if it has none. */
  public static long stampOf(ByteString row) {
    return row.size() < Long.BYTES ? 0 : row.asReadOnlyByteBuffer().getLong();
  }

  /**
   * Reads a page's row.
   *
   * @throws PageFault if it is none
   */
  public static Page decode(ByteString row) {
    requireIntact(row.size() > Long.BYTES);
    return decode(row.byteAt(Long.BYTES), row.substring(Long.BYTES + 1).toByteArray());
  }

  static Page decode(int height, byte[] data) {
    requireIntact(height >= 0 && height <= HEIGHT_MAX && (height == 0 || data.length > 0));
    int[] starts = new int[16];
    int size = 0;
    for (int at = 0; at < data.length; starts[size] = at) {
      int valueAt = after(data, at);
      at = after(data, valueAt);
      if (height > 0) {
        requireIntact(at - valueAt == framed(PageRef.SIZE));
        PageRef ref = PageRef.read(ByteBuffer.wrap(data, at - PageRef.SIZE, PageRef.SIZE));
        requireIntact(ref.count() > 0 && ref.count() <= ref.bytes() && ref.pageBytes() > 0);
        requireIntact(ref.bytes() <= CHILD_BYTES_MAX && OrphanPages.isPage(ref.number()));
      }
      starts = ++size < starts.length ? starts : Arrays.copyOf(starts, 2 * size);
    }
    return new Page(
        height, data, Arrays.copyOf(starts, size + 1), new Page[height == 0 ? 0 : size]);
  }

  /** The row of this page, none of whose children may have changed. */
  public ByteString encode(long stamp) {
    ByteBuffer out = ByteBuffer.allocate(Long.BYTES + 1 + data.length);
    out.putLong(stamp).put((byte) height).put(data);
    return UnsafeByteOperations.unsafeWrap(out.array());
  }

  void copyEntriesTo(ByteBuffer out) {
    out.put(data);
  }

  /** The stored pages directly below this one. */
  public List<PageRef> children() {
    return IntStream.range(0, changed.length).mapToObj(this::ref).toList();
  }

  /** The page in a row, if it is the one that a parent names. */
  public static Optional<Page> namedBy(PageRef ref, ByteString row) {
    try {
      return Optional.of(decode(row))
          .filter(page -> page.refAs(ref.number(), stampOf(row)).equals(ref));
    } catch (PageFault noPage) {
      return Optional.empty();
    }
  }

  PageRef refAs(long number, long stamp) {
    return new PageRef(number, stamp, count, bytes, data.length);
  }

  /** The size of its entries. */
  public int pageBytes() {
    return data.length;
  }

  /** The number of its entries. */
  public int size() {
    return starts.length - 1;
  }

  int startOf(int index) {
    return starts[index];
  }

  ByteString key(int index) {
    return framedAt(starts[index]);
  }

  Element element(int index) {
    return new Element(key(index), framedAt(after(data, starts[index])));
  }

  /** An entry of an inner page. */
  Entry entry(int index) {
    return new Entry(key(index), ref(index).encode(), changed[index]);
  }

  PageRef ref(int index) {
    return PageRef.read(ByteBuffer.wrap(data, starts[index + 1] - PageRef.SIZE, PageRef.SIZE));
  }

  Optional<Page> changed(int index) {
    return Optional.ofNullable(changed[index]);
  }

  long countOf(int index) {
    return refField(index, PageRef.COUNT_OFFSET);
  }

  long numberOf(int index) {
    return refField(index, 0);
  }

  private long refField(int index, int offset) {
    return (long) LONG_AT.get(data, starts[index + 1] - PageRef.SIZE + offset);
  }

  /** Like {@link Arrays#binarySearch}, among the entries from {@code first} on. */
  int search(byte[] key, int first) {
    int low = first;
    int high = size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int end = after(data, starts[middle]);
      int from = end - lengthAt(data, starts[middle]);
      int order = Arrays.compareUnsigned(data, from, end, key, 0, key.length);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  /** This page with the entries of {@code middle} in place of those in a range. */
  Page splice(int from, int to, Page middle) {
    int size = size() - (to - from) + middle.size();
    int shift = middle.data.length - (starts[to] - starts[from]);
    byte[] newData = Arrays.copyOf(data, data.length + shift);
    System.arraycopy(middle.data, 0, newData, starts[from], middle.data.length);
    System.arraycopy(data, starts[to], newData, starts[to] + shift, data.length - starts[to]);
    int[] newStarts = Arrays.copyOf(starts, size + 1);
    for (int i = 0; i < middle.size(); i++) {
      newStarts[from + i] = starts[from] + middle.starts[i];
    }
    for (int i = to; i <= size(); i++) {
      newStarts[i + size - size()] = starts[i] + shift;
    }
    @Nullable Page[] newChanged = changed;
    if (height > 0) {
      newChanged = Arrays.copyOf(changed, size);
      System.arraycopy(middle.changed, 0, newChanged, from, middle.size());
      System.arraycopy(changed, to, newChanged, from + middle.size(), size() - to);
    }
    return new Page(height, newData, newStarts, newChanged);
  }

  Page with(int index, Entry entry) {
    return splice(index, index + 1, of(height, List.of(entry)));
  }

  Page slice(int from, int to) {
    int[] newStarts = new int[to - from + 1];
    Arrays.setAll(newStarts, i -> starts[from + i] - starts[from]);
    return new Page(
        height,
        Arrays.copyOfRange(data, starts[from], starts[to]),
        newStarts,
        height == 0 ? changed : Arrays.copyOfRange(changed, from, to));
  }

  private ByteString framedAt(int at) {
    int length = lengthAt(data, at);
    return UnsafeByteOperations.unsafeWrap(data, at + framed(length) - length, length);
  }

  /** The size of a string with its length before it. */
  private static int framed(int length) {
    return CodedOutputStream.computeUInt32SizeNoTag(length) + length;
  }

  private static void putFramed(ByteBuffer out, ByteString bytes) {
    int rest = bytes.size();
    for (; rest > 0x7f; rest >>>= 7) {
      out.put((byte) (rest | 0x80));
    }
    bytes.copyTo(out.put((byte) rest));
  }

  private static int after(byte[] data, int at) {
    int end = at + framed(lengthAt(data, at));
    requireIntact(end <= data.length);
    return end;
  }

  private static int lengthAt(byte[] data, int at) {
    int length = 0;
    for (int i = 0; i < LENGTH_BYTES_MAX && at + i < data.length; i++) {
      length |= (data[at + i] & 0x7f) << (7 * i);
      if (data[at + i] >= 0) {
        requireIntact(i == 0 || data[at + i] > 0);
        return length;
      }
    }
    throw PageFault.damaged();
  }
}
