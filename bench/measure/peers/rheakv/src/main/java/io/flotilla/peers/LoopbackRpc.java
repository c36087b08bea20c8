package io.flotilla.peers;

import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRaftRpcFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;

/** Binds a RheaKV server to its own address. The default factory listens on all addresses. */
@SPI(priority = 1)
public final class LoopbackRpc extends BoltRaftRpcFactory {
  @Override
  public RpcServer createRpcServer(Endpoint address, ConfigHelper<RpcServer> helper) {
    RpcServer server =
        new BoltRpcServer(
            new com.alipay.remoting.rpc.RpcServer(address.getIp(), address.getPort(), true));
    if (helper != null) {
      helper.config(server);
    }
    return server;
  }
}
