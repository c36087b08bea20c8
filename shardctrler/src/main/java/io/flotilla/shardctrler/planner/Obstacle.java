package io.flotilla.shardctrler.planner;

/** Where the planner has stopped on its way to an even load. */
public enum Obstacle {
  NONE("placement is spreading it"),
  MANUAL("'ctl rebalance --by-load' spreads it once"),
  TURNED_OFF("'ctl placement --follow-load all' lets placement spread it"),
  NEW_LOAD("placement acts on load that has lasted for two minutes"),
  SHARD_MOVES("placement waits up to two minutes for the moving shards before it moves leaders"),
  OTHER_TRANSFERS("placement first takes its other planned changes of leaders"),
  OTHER_COPIES(
      "no possible change of leader would clearly lower it; a group keeps its leader while it is"
          + " copied, and data moves for load only after the other copies"),
  NEW_OUTAGE(
      "no change of leader would clearly lower it, and placement waits two minutes for a missing"
          + " replica before it moves data"),
  MASS_OUTAGE(
      "no change of leader would clearly lower it, and no data moves while half of the servers are"
          + " unresponsive"),
  DISPUTE("no change of leader would clearly lower it, and no data moves while replicas differ"),
  ONLY_LEADERS("only leaders move for load, until you run 'ctl placement --follow-load all'"),
  SLIGHT_LOAD("it is too slight or too unsteady to copy data for it"),
  NO_GAIN(
      "no move would clearly lower it, given the zones, free space, unfit replicas and manual"
          + " placement");

  private final String text;

  Obstacle(String text) {
    this.text = text;
  }

  /** The end of a sentence that begins with the uneven load. */
  String text() {
    return text;
  }
}
