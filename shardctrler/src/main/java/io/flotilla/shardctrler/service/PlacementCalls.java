package io.flotilla.shardctrler.service;

import io.flotilla.shardctrler.placement.PlacementDriver;
import io.flotilla.shardctrler.placement.SurveyReports;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardctrler.survey.Survey;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The calls of automatic placement to other nodes. Owned by the loop. */
final class PlacementCalls implements PlacementDriver.Cluster {
  private final Survey survey;
  private final LeaderTransfers transfers;
  private final Supplier<ControllerState> state;

  PlacementCalls(Survey survey, LeaderTransfers transfers, Supplier<ControllerState> state) {
    this.survey = survey;
    this.transfers = transfers;
    this.state = state;
  }

  @Override
  public void survey(Consumer<SurveyReports> then) {
    Survey.Round round = survey.of(state.get().nodes().values());
    SurveyReports reports = new SurveyReports(round.profiles(), round.replicas(), round.links());
    round.then(() -> then.accept(reports));
  }

  @Override
  public void transfer(int gid, int node, Runnable then) {
    transfers.transfer(gid, node, result -> then.run(), failure -> then.run());
  }
}
