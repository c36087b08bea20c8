package io.flotilla.base.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A future whose waits, and those of its stages, go through {@link Parking}. */
public class ParkingFuture<T> extends CompletableFuture<T> {
  /** An incomplete future. */
  public ParkingFuture() {}

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new ParkingFuture<>();
  }

  @Override
  public T join() {
    if (!super.isDone()) {
      Parking.awaitUninterruptibly(this);
    }
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    if (!super.isDone()) {
      Parking.await(this, Parking.FOREVER);
    }
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!super.isDone()) {
      Parking.await(this, unit.toNanos(timeout));
    }
    if (!super.isDone()) {
      throw new TimeoutException();
    }
    return super.get();
  }
}
