package io.flotilla.deploy.command;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.tls.Tls;
import java.util.Map;
import picocli.CommandLine.Mixin;

/** A command with the options --ca, --cert and --key, and those for a login. */
public abstract class TlsCommand extends FlotillaCommand {
  @Mixin private final TlsOptions options = new TlsOptions();

  protected TlsCommand(Shell shell) {
    super(shell);
  }

  /** TLS and the login as the environment alone sets them, for a program without these options. */
  public static Tls tlsOfVariables(Shell shell) {
    return new TlsOptions().load(shell);
  }

  /** TLS as the options and the environment set it. */
  protected final Tls tls() {
    return options.load(shell());
  }

  /** Makes this command use the login of the command that runs it. */
  public final void shareTls(Tls tls) {
    options.share(tls);
  }

  /** The TLS files and the user that options name, as variables for another program. */
  protected final Map<String, String> tlsVariables() {
    return options.variables();
  }

  /** Opens a transport with that TLS, for direct calls to nodes. The caller closes it. */
  protected final GrpcRpc openRpc() {
    return new GrpcRpc(RpcLimits.DEFAULT, tls());
  }
}
