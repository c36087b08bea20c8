package io.flotilla.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When a leader may serve reads without a quorum round (thesis 6.4.1). */
class LeaseTest {
  private static final long LENGTH = 100;

  private long now = Long.MAX_VALUE - 50;
  private final Lease lease = new Lease(LENGTH, () -> now);

  @Test // voters may receive the request immediately
  void leaseCountsFromTheRequest() {
    lease.asking(1, 7);
    now += 60;
    assertThat(lease.holds(7)).as("no peer has responded").isFalse();
    lease.granted(1);
    now += 39;
    assertThat(lease.holds(7)).isTrue();
    now += 1;
    assertThat(lease.holds(7)).isFalse();
  }

  @Test
  void leaseHoldsOnlyOnItsBasis() {
    lease.asking(1, 7);
    lease.granted(1);
    assertThat(lease.holds(0)).isFalse();
    assertThat(lease.holds(9)).isFalse();

    lease.asking(2, 9);
    lease.asking(3, 11);
    lease.granted(2);
    assertThat(lease.holds(11)).as("asked on an earlier basis").isFalse();
    lease.granted(3);
    assertThat(lease.holds(11)).isTrue();
  }

  @Test // else reads would wait for a round each time it ends
  void leaseIsRenewedOnceInItsSecondHalf() {
    lease.asking(1, 7);
    lease.granted(1);
    assertThat(lease.mustRenew()).isFalse();
    now += 50;
    assertThat(lease.mustRenew()).isTrue();
    assertThat(lease.mustRenew()).isFalse();

    lease.asking(2, 7);
    now += 10;
    lease.granted(2);
    now += 40;
    assertThat(lease.mustRenew()).isTrue();
    now += 49;
    assertThat(lease.holds(7)).isTrue();
  }

  @Test
  void disabledLeaseNeverHolds() {
    Lease none = new Lease(0, () -> now);
    none.asking(1, 7);
    none.granted(1);
    assertThat(none.holds(7)).isFalse();
  }
}
