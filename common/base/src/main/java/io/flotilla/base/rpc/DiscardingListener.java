package io.flotilla.base.rpc;

import com.google.protobuf.ByteString;

/** Discards the frames of a refused stream. */
public enum DiscardingListener implements RpcStream.Listener {
  LISTENER;

  @Override
  public void onFrame(ByteString frame, Runnable taken) {
    taken.run();
  }

  @Override
  public void onReady() {}

  @Override
  public void onClosed(RpcFailure reason) {}
}
