package io.flotilla.shardkv.rules;

import io.flotilla.raft.GroupId;
import io.flotilla.shardctrler.command.MoveStats;
import io.flotilla.shardctrler.move.GroupCommands;
import io.flotilla.shardctrler.move.Step;
import io.flotilla.shardctrler.state.Move;
import io.flotilla.shardkv.group.MoveMessages;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.state.Stamp;
import java.util.EnumMap;
import java.util.List;

/**
 * All commands of one move, by number: the controller's real messages as decoded by the group's
 * real codec.
 *
 * @param copying the move during its copy
 * @param ending the move after its decision; equal to {@code copying} before it
 * @param freeze the command that the source's leader proposes itself; -1 if the shard is new
 */
record Commands(Move copying, Move ending, EnumMap<Step, Integer> numbers, int freeze) {
  static Commands of(Interner<KvCommand> interner, Move move) {
    Move copying = in(move, Move.Phase.COPY);
    boolean committed = move.phase() == Move.Phase.COMMITTED || move.phase() == Move.Phase.DONE;
    Move ending =
        move.phase() == Move.Phase.COPY
            ? copying
            : in(move, committed ? Move.Phase.COMMITTED : Move.Phase.ABORTED);
    EnumMap<Step, Integer> numbers = new EnumMap<>(Step.class);
    for (Step step : Step.values()) {
      Move saying = isOfTheCopy(step) ? copying : ending;
      if (step.isToTarget() || !move.isFirstOwnership()) {
        KvCommand command =
            MoveMessages.command(GroupCommands.of(step, List.of(saying))).orElseThrow();
        numbers.put(step, interner.number(command));
      }
    }
    GroupId source = new GroupId(move.from(), move.fromIncarnation());
    Stamp stamp = new Stamp(move.id(), GroupImage.SHARD, move.newEpoch(), source);
    int freeze = move.isFirstOwnership() ? -1 : interner.number(new KvCommand.Freeze(stamp));
    return new Commands(copying, ending, numbers, freeze);
  }

  private static boolean isOfTheCopy(Step step) {
    return step == Step.BEGIN_IMPORT || step == Step.BEGIN_EXPORT;
  }

  /** The state of the move when {@code step} is sent. */
  Move saying(Step step) {
    return isOfTheCopy(step) ? copying : ending;
  }

  int number(Step step) {
    return numbers.get(step);
  }

  /** The move in the given phase, without acknowledgements. */
  static Move in(Move move, Move.Phase phase) {
    return new Move(
        move.id(),
        move.shard(),
        move.from(),
        move.fromIncarnation(),
        move.to(),
        move.toIncarnation(),
        move.newEpoch(),
        phase,
        move.isFirstOwnership() && phase != Move.Phase.COPY,
        false,
        "",
        MoveStats.NONE);
  }
}
