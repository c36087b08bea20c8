package io.flotilla.shardkv.service.endpoint;

import io.flotilla.base.call.LoopServer;
import io.flotilla.base.call.Reply;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.request.PublicApi.Kv;
import io.flotilla.shardkv.service.call.Caller;
import io.flotilla.shardkv.service.call.Sender;
import io.flotilla.shardkv.service.message.Intake;
import io.flotilla.shardkv.service.message.OperationRights;
import io.flotilla.shardkv.service.message.Refusals;
import io.flotilla.shardkv.service.message.RequestChecks;
import io.flotilla.v1.BatchRequest;
import io.flotilla.v1.BatchResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Serves Execute: many operations in one unary call, each routed like a unary call of its own.
 * Owned by the loop.
 */
final class UnaryBatches {
  private static final int OPERATIONS_MAX = 1_000;

  /** Per call. */
  private static final int RUNNING_MAX = 32;

  /** Keeps the response below the 4 MiB that gRPC clients accept by default. */
  private static final int VALUE_BYTES_MAX = 3 << 20;

  /** The objects of a parsed operation and its outcome. */
  private static final int OPERATION_BYTES = 512;

  /** Executes an operation that lacks its routing fields. */
  interface Router {
    void start(Operation.Builder operation, long remainingNanos, Caller caller);
  }

  private final EventLoop loop;
  private final Set<Operation.RequestCase> allowed;
  private final Router router;

  UnaryBatches(EventLoop loop, Set<Operation.RequestCase> allowed, Router router) {
    this.loop = loop;
    this.allowed = allowed;
    this.router = router;
  }

  void bind(LoopServer server) {
    server.bind(Kv.EXECUTE, this::execute);
  }

  private void execute(BatchRequest request, Reply<BatchResponse> reply) {
    List<Operation> operations = request.getOperationsList();
    int bytes = reply.call().request().size() + operations.size() * OPERATION_BYTES;
    if (operations.size() > OPERATIONS_MAX) {
      reply.fail(
          RpcFailure.Code.INVALID_ARGUMENT,
          "Execute takes at most " + OPERATIONS_MAX + " operations");
    } else if (operations.isEmpty()) {
      reply.answer(BatchResponse.getDefaultInstance());
    } else if (!reply.bytes().memory().hasRoom(bytes)) {
      reply.fail(CallerMemory.FULL);
    } else {
      new Run(operations, reply).start(bytes);
    }
  }

  private final class Run {
    private final List<Operation> operations;
    private final long deadlineNanos;
    private final Reply<BatchResponse> reply;
    private final BatchResponse.Builder response = BatchResponse.newBuilder();
    private int answered;
    private long valueBytes;
    private long heldBytes;
    private boolean isCancelled;

    Run(List<Operation> operations, Reply<BatchResponse> reply) {
      this.operations = operations;
      this.deadlineNanos = Intake.deadline(loop.nanoTime(), reply.call().remainingNanos());
      this.reply = reply;
    }

    void start(int requestBytes) {
      hold(requestBytes);
      reply.bytes().onCancelled(() -> loop.execute(() -> isCancelled = true));
      for (int i = 0; i < Math.min(RUNNING_MAX, operations.size()); i++) {
        startNext();
      }
    }

    private void startNext() {
      int index = response.getOutcomesCount();
      if (index == operations.size()) {
        return;
      }
      response.addOutcomes(Outcome.getDefaultInstance());
      Operation operation = operations.get(index);
      long left = deadlineNanos - loop.nanoTime();
      Optional<RpcFailure> denial = OperationRights.admit(operation, reply.call().access());
      if (denial.isPresent()) {
        ended(index, Refusals.notAdmitted(denial.get()));
      } else if (!allowed.contains(operation.getRequestCase())) {
        ended(index, Refusals.invalid("Execute takes only operations on one key"));
      } else if (isCancelled || left <= 0) {
        ended(index, Refusals.outOfTime());
      } else if (operation.hasGet() && valueBytes > VALUE_BYTES_MAX) {
        ended(index, Refusals.busy());
      } else {
        router.start(
            RequestChecks.added(OperationRights.marked(operation, reply.call().access())),
            left,
            Caller.of(
                Sender.of(reply.call()), outcome -> ended(index, outcome), () -> isCancelled));
      }
    }

    private void hold(long bytes) {
      heldBytes += bytes;
      reply.bytes().memory().add(bytes);
    }

    private void ended(int index, Outcome outcome) {
      valueBytes += outcome.getGet().getValue().size();
      boolean fits =
          !outcome.hasGet()
              || (valueBytes <= VALUE_BYTES_MAX
                  && ReadResults.fits(outcome, reply.bytes().memory()));
      Outcome sent = fits ? outcome : Refusals.busy();
      hold(sent.getGet().getValue().size());
      response.setOutcomes(index, sent.toBuilder().setCall(operations.get(index).getCall()));
      if (++answered == operations.size()) {
        hold(-heldBytes);
        reply.answer(response.build());
      } else {
        loop.execute(this::startNext);
      }
    }
  }
}
