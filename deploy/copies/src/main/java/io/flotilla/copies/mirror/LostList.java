package io.flotilla.copies.mirror;

import io.flotilla.copies.line.LostLine;
import java.util.List;
import java.util.stream.Stream;

/** One list of lost writes. Without the permission to undo them, it stops the mirror instead. */
final class LostList {
  private final MirrorSetting setting;
  private final LostLine.Header header;

  private final String spent;
  private final String advice;
  private long writes;

  /**
   * Saves nothing yet.
   *
   * @param spent the name of a permission that does not count
   * @param advice begins the refusal
   */
  LostList(MirrorSetting setting, LostLine.Header header, String spent, String advice) {

    this.setting = setting;
    this.header = header;

    this.spent = spent;
    this.advice = advice;
  }

  void add(Stream<LostLine.Write> lines) {
    List<LostLine.Write> lost =
        lines
            .filter(line -> !Link.isHousekeeping(line.change().key(), line.change().value()))
            .toList();
    if (lost.isEmpty()) {
      return;
    }
    LostWrites place = permission();
    if (writes == 0) {
      place.begin(header);
    }
    lost.forEach(place::add);
    writes += lost.size();
  }

  /**
   * Saves the list. The interval that undoes its writes also records that the permission is spent.
   */
  void finish(Standby standby) {
    if (writes > 0) {
      permission().finish(writes);
      standby.assume(standby.state().toBuilder().setUndoneWith(permission().name()).build());
    }
  }

  private LostWrites permission() {
    LostWrites place =
        setting
            .lostWrites()
            .orElseThrow(
                () ->
                    new StandbyRefusal(
                        "%s run flotilla mirror with --lost-writes FILE, which saves and undoes them",
                        advice));
    // SAFETY one-way-back-for-each-permission: a forgotten option would empty the only good copy
    if (place.name().equals(spent)) {
      throw new StandbyRefusal(
          "%s run flotilla mirror with --lost-writes and a new FILE, which saves and undoes them; %s was given before this happened",
          advice, spent);
    }
    return place;
  }
}
