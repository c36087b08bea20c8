package io.flotilla.client.handoff;

import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The tasks of an application that lie on top of each other on the stack of one thread.
 *
 * <p>A thread does not do one task at a time. While a task waits for a future, a thread of a {@code
 * ForkJoinPool} runs queued tasks. And any thread that completes or awaits a future runs the stages
 * that others have added to it. Such a task sees the thread-locals and scoped values of the task
 * beneath it, and would pass for the function of that one's transaction, or for the holder of its
 * lock. Only the frames between the two show that the JDK has made the call.
 *
 * <p>A look at the stack takes tens of microseconds, so a read or write must not need one.
 *
 * @param roots the class of the first code of each task, from the bottom of the stack
 */
public record TaskStack(List<String> roots) {
  /** A method reference has only a hidden frame. */
  private static final StackWalker WALKER =
      StackWalker.getInstance(StackWalker.Option.SHOW_HIDDEN_FRAMES);

  /** Their code passes calls on, and is no task by itself. */
  private static final List<String> LIBRARIES =
      List.of("java.", "jdk.", "io.flotilla.base.", "io.flotilla.client.");

  /** The tasks of the calling thread. */
  public static TaskStack current() {
    return WALKER.walk(TaskStack::of);
  }

  /** The tasks above the calling thread's topmost frame that is a {@code floor}. */
  public static TaskStack above(Predicate<StackFrame> floor) {
    return WALKER.walk(frames -> of(frames.takeWhile(floor.negate())));
  }

  /** Whether the JDK runs one of these tasks on top of another. */
  public boolean isStacked() {
    return roots.size() > 1;
  }

  /** Whether the top task of {@code earlier}, of the same thread, now lies beneath another. */
  public boolean covers(TaskStack earlier) {
    int depth = earlier.roots.size();
    return depth > 0 && depth < roots.size() && roots.subList(0, depth).equals(earlier.roots);
  }

  private static TaskStack of(Stream<StackFrame> fromTop) {
    List<String> roots = new ArrayList<>();
    boolean isInTask = false;
    for (StackFrame frame : fromTop.toList()) {
      String type = frame.getClassName();
      if (runsOthers(frame)) {
        isInTask = false;
      } else if (LIBRARIES.stream().noneMatch(type::startsWith)) {
        if (isInTask) {
          roots.removeLast();
        }
        roots.add(type);
        isInTask = true;
      }
    }
    return new TaskStack(List.copyOf(roots.reversed()));
  }

  /**
   * Neither frame lies beneath what a task calls itself: the stage of a future that is already
   * complete, or the part of a parallel stream that was never queued.
   */
  private static boolean runsOthers(StackFrame frame) {
    return switch (frame.getClassName()) {
      case "java.util.concurrent.ForkJoinPool", "java.util.concurrent.ForkJoinPool$WorkQueue" ->
          true;
      case "java.util.concurrent.CompletableFuture" -> frame.getMethodName().equals("postComplete");
      default -> false;
    };
  }
}
