package io.flotilla.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An etcd 3 cluster. The few fields that are needed are named by the numbers they have in its
 * {@code rpc.proto} and {@code kv.proto}; reads are linearizable unless they ask for less.
 */
record EtcdTarget(UnaryCalls calls) implements Target {
  private static final Parser<UnknownFieldSet> ANSWER =
      UnknownFieldSet.getDefaultInstance().getParserForType();

  private static final int KEY = 1;
  private static final int PUT_VALUE = 2;
  private static final int RANGE_END = 2;
  private static final int RANGE_LIMIT = 3;
  private static final int RANGE_ROWS = 2;
  private static final int ROW_VALUE = 5;

  @Override
  public CompletableFuture<Optional<ByteString>> get(ByteString key) {
    return range(UnknownFieldSet.newBuilder().addField(KEY, bytes(key)).build())
        .thenApply(rows -> rows.stream().findFirst().map(EtcdTarget::value));
  }

  @Override
  public CompletableFuture<Void> put(ByteString key, ByteString value) {
    UnknownFieldSet put =
        UnknownFieldSet.newBuilder()
            .addField(KEY, bytes(key))
            .addField(PUT_VALUE, bytes(value))
            .build();
    return calls.ask("etcdserverpb.KV/Put", put, ANSWER, done -> null);
  }

  @Override
  public CompletableFuture<Integer> scan(ByteString prefix, int limit) {
    return range(
            UnknownFieldSet.newBuilder()
                .addField(KEY, bytes(prefix))
                .addField(RANGE_END, bytes(behind(prefix)))
                .addField(RANGE_LIMIT, Field.newBuilder().addVarint(limit).build())
                .build())
        .thenApply(List::size);
  }

  private CompletableFuture<List<ByteString>> range(UnknownFieldSet request) {
    return calls.ask(
        "etcdserverpb.KV/Range",
        request,
        ANSWER,
        answer -> answer.getField(RANGE_ROWS).getLengthDelimitedList());
  }

  private static ByteString value(ByteString row) {
    try {
      List<ByteString> values =
          UnknownFieldSet.parseFrom(row).getField(ROW_VALUE).getLengthDelimitedList();
      return values.isEmpty() ? ByteString.EMPTY : values.get(0);
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalStateException("etcd sent a malformed row", malformed);
    }
  }

  /** The first key that does not start with {@code prefix}, which ends in a letter or digit. */
  private static ByteString behind(ByteString prefix) {
    byte[] bytes = prefix.toByteArray();
    bytes[bytes.length - 1]++;
    return ByteString.copyFrom(bytes);
  }

  private static Field bytes(ByteString value) {
    return Field.newBuilder().addLengthDelimited(value).build();
  }
}
