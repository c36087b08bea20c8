package io.flotilla.sim.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Wire;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** The contract of every {@link Wire}. */
public abstract class WireContract {
  /** One end of the wire. */
  public record End(String address, Wire wire) {}

  /** A new end, open for frames from others. */
  protected abstract End end();

  /** Ends {@code end} abruptly, as a killed process ends. */
  protected abstract void stop(End end);

  /** A new end at the address of one that was stopped. */
  protected abstract End restart(End stopped);

  /** An address without a listener. */
  protected abstract String deadAddress();

  /** Waits until {@code condition} holds; fails after a bounded time. */
  protected abstract void await(BooleanSupplier condition);

  @Test
  void framesOfAPairArriveInOrderEachOnce() {
    End a = end();
    End b = end();
    Recorder recorder = listen(b);
    for (int i = 0; i < 1_000; i++) {
      assertThat(a.wire().send(b.address(), frame(i))).isTrue();
    }
    await(() -> recorder.frames.size() == 1_000);
    for (int i = 0; i < 1_000; i++) {
      assertThat(recorder.frames.get(i)).isEqualTo(frame(i));
    }
  }

  @Test
  void bothEndsMaySendAtOnce() {
    End a = end();
    End b = end();
    Recorder atA = listen(a);
    Recorder atB = listen(b);
    a.wire().send(b.address(), frame(1));
    b.wire().send(a.address(), frame(2));
    await(() -> atA.frames.size() == 1 && atB.frames.size() == 1);
    assertThat(atA.frames).containsExactly(frame(2));
    assertThat(atB.frames).containsExactly(frame(1));
  }

  @Test
  void endMaySendToItself() {
    End a = end();
    Recorder recorder = listen(a);
    a.wire().send(a.address(), frame(1));
    await(() -> recorder.frames.size() == 1);
  }

  @Test
  void largeFramesArriveWhole() {
    End a = end();
    End b = end();
    Recorder recorder = listen(b);
    ByteString large = ByteString.copyFrom(new byte[3 << 20]).concat(frame(1));
    a.wire().send(b.address(), large);
    a.wire().send(b.address(), frame(2));
    await(() -> recorder.frames.size() == 2);
    assertThat(recorder.frames).containsExactly(large, frame(2));
  }

  @Test
  void framesWithoutListenerAreDropped() {
    End a = end();
    End b = end();
    a.wire().send(b.address(), frame(1));
    Recorder recorder = new Recorder();
    await(() -> {
      a.wire().send(b.address(), frame(1));
      b.wire().listen(recorder);
      return !recorder.frames.isEmpty();
    });
    assertThat(recorder.frames).containsOnly(frame(1));
  }

  @Test
  void aPeerThatIsNotThereIsReportedDownAndRefused() {
    End a = end();
    Recorder recorder = listen(a);
    String nobody = deadAddress();
    a.wire().send(nobody, frame(1));
    await(() -> recorder.downs.contains(nobody));
    await(() -> !a.wire().send(nobody, frame(2)));
  }

  @Test
  void aPeerThatDiesIsReportedAndOneThatComesBackIsFound() {
    End a = end();
    End b = end();
    Recorder atA = listen(a);
    Recorder atB = listen(b);
    a.wire().send(b.address(), frame(1));
    await(() -> atB.frames.size() == 1);
    stop(b);
    await(() -> {
      a.wire().send(b.address(), frame(2));
      return atA.downs.contains(b.address());
    });
    End again = restart(b);
    Recorder earAgain = listen(again);
    await(() -> {
      a.wire().send(again.address(), frame(3));
      return !earAgain.frames.isEmpty();
    });
    assertThat(atB.frames).doesNotContain(frame(3));
  }

  @Test
  void framesArriveAfterAReconnectAndThePeerIsNotReportedDown() {
    End a = end();
    End b = end();
    Recorder atA = listen(a);
    Recorder atB = listen(b);
    a.wire().send(b.address(), frame(1));
    await(() -> atB.frames.size() == 1);
    a.wire().reconnect(b.address());
    a.wire().send(b.address(), frame(2));
    await(() -> atB.frames.size() == 2);
    assertThat(atA.downs).isEmpty();
  }

  private static Recorder listen(End end) {
    Recorder recorder = new Recorder();
    end.wire().listen(recorder);
    return recorder;
  }

  private static ByteString frame(int number) {
    return ByteString.copyFromUtf8("frame " + number);
  }

  /** Records the callbacks of one end. */
  private static final class Recorder implements Wire.Listener {
    final List<ByteString> frames = new CopyOnWriteArrayList<>();
    final List<String> downs = new CopyOnWriteArrayList<>();

    @Override
    public void onFrame(ByteString frame, Runnable taken) {
      frames.add(frame);
      taken.run();
    }

    @Override
    public void onDown(String address) {
      downs.add(address);
    }
  }
}
