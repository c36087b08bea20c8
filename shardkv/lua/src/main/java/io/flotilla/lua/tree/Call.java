package io.flotilla.lua.tree;

import io.flotilla.lua.runtime.Operations;
import io.flotilla.lua.runtime.ValueOrigin;
import io.flotilla.lua.runtime.Values;
import java.util.List;
import java.util.Optional;

/** The call {@code target(arguments)} or {@code target:method(arguments)}. */
public record Call(
    Expression target, Optional<ValueOrigin> method, List<Expression> arguments, int line)
    implements Expression, Statement {
  @Override
  public Object value(Frame frame) {
    return Values.first(call(frame, false));
  }

  @Override
  public Object results(Frame frame) {
    return call(frame, false);
  }

  @Override
  public Object execute(Frame frame) {
    call(frame, false);
    return Flow.NEXT;
  }

  Object call(Frame frame, boolean isTail) {
    Object self = target.value(frame);
    Object callee =
        method.isEmpty()
            ? self
            : Operations.index(frame.run.at(line), self, target, method.get().name());
    Object[] values = Expression.values(arguments, frame);
    if (method.isPresent()) {
      values = Values.prepend(self, values);
    }
    if (isTail && callee instanceof Closure closure) {
      Closure.Pending next = closure.prepare(frame.run, values);
      next.frame().succeed(frame);
      return next;
    }
    return frame.run.at(line).call(callee, method.isEmpty() ? target : method.get(), values);
  }
}
