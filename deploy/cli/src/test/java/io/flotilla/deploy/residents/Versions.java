package io.flotilla.deploy.residents;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.blocking.Row;
import io.flotilla.client.coordination.HeldLock;

/** Uses the versions of a key, and the tokens of a lock, for fencing. Both only rise. */
final class Versions implements Resident {
  private static final String KEY = Home.PREFIX + "versions/key";
  private static final String LOCK = Home.PREFIX + "versions/lock";

  /** More than a restore of all residents' keys adds to the counter of a shard. */
  private static final int WRITES = 60;

  private long version;
  private String value = "";
  private long token;

  @Override
  public void work(Home home, int round) {
    long before = version;
    value = "v" + round;
    for (int write = 0; write < (round == 2 ? WRITES : 1); write++) {
      version = home.store().put(KEY, value);
    }
    assertThat(version).as("a new version").isGreaterThan(before);
    assertThat(takesHigherToken(home)).as("the next token is higher").isTrue();
  }

  @Override
  public Fate judge(Home home) {
    boolean isInOrder =
        home.store()
            .getVersioned(KEY)
            .map(row -> row.version() > version || isUnchanged(row))
            .orElse(true);
    long before = version;
    version = home.store().put(KEY, value);
    return takesHigherToken(home) && isInOrder && version > before ? Fate.KEPT : Fate.REPEATED;
  }

  private boolean isUnchanged(Row<String, String> row) {
    return row.version() == version && row.value().equals(value);
  }

  private boolean takesHigherToken(Home home) {
    long before = token;
    HeldLock lock = home.await(home.client().coordination().withTtl(home.lockTtl()).lock(LOCK));
    token = lock.token();
    home.await(lock.release());
    return token > before;
  }
}
