package io.flotilla.client.call;

import io.flotilla.v1.WitnessAnswer;
import io.flotilla.v1.WitnessQuestion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The questions that one stream puts to its node as a witness, and how long their answers take.
 * Owned by the loop.
 *
 * <p><b>Invariant:</b> a read joins only the question that has not been sent. An earlier one may
 * have been answered just before its follower voted for another leader, and that leader may have
 * acknowledged a write before the read began.
 */
final class Questions {
  /** The delay of a node that has never answered. */
  static final long UNKNOWN = Long.MAX_VALUE;

  private static final class Question {
    private final WitnessQuestion.Builder message = WitnessQuestion.newBuilder();
    private final List<Consumer<WitnessAnswer>> listeners = new ArrayList<>(1);
    private long sentNanos;
  }

  private final ArrayDeque<Question> sent = new ArrayDeque<>(1);
  private Question unsent = new Question();
  private long lastNumber;
  private long usualNanos = UNKNOWN;

  void ask(int gid, Consumer<WitnessAnswer> listener) {
    // A question under way may be older than a finished write.
    Question question = unsent;
    question.listeners.add(listener);
    for (int i = 0; i < question.message.getGroupsCount(); i++) {
      if (question.message.getGroups(i) == gid) {
        return;
      }
    }
    question.message.addGroups(gid);
  }

  boolean hasUnsent() {
    return !unsent.listeners.isEmpty();
  }

  boolean isIdle() {
    return sent.isEmpty() && !hasUnsent();
  }

  /** The question for the frame that leaves now. */
  WitnessQuestion send(long nowNanos) {
    Question question = unsent;
    unsent = new Question();
    question.sentNanos = nowNanos;
    sent.add(question);
    return question.message.setNumber(++lastNumber).build();
  }

  void answered(WitnessAnswer answer, long nowNanos) {
    while (!sent.isEmpty() && sent.element().message.getNumber() <= answer.getNumber()) {
      Question question = sent.remove();
      long nanos = nowNanos - question.sentNanos;
      // One pause of either process must not make the node look distant.
      usualNanos = nanos / 2 > usualNanos ? 2 * usualNanos + 1 : nanos;
      question.listeners.forEach(listener -> listener.accept(answer));
    }
  }

  /** How long the next answer will probably take. It grows while the node is silent. */
  long delayNanos(long nowNanos) {
    return sent.isEmpty() ? usualNanos : Math.max(usualNanos, nowNanos - sent.element().sentNanos);
  }
}
