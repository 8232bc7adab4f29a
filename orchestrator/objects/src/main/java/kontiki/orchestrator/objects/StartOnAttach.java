package kontiki.orchestrator.objects;

/**
 * What a client and the kubelet agree on to deliver all output of a command, unchanged. The command
 * of the pod's first container starts only when the client attaches, and its output is not logged.
 * Decision 0104 has the reasons.
 */
public final class StartOnAttach {
  /**
   * The annotation with which a client requests this, and the type of the pod condition with which
   * the kubelet confirms it.
   */
  public static final String KEY = "kontiki.io/start-on-attach";

  /**
   * The protocol of the attach request that starts the command. The client sends nothing, and the
   * kubelet sends SPDY data frames on two streams, each of which ends with the FIN flag.
   */
  public static final String PROTOCOL = "v1.output.kontiki.io";

  public static final int STDOUT_STREAM = 1;
  public static final int STDERR_STREAM = 3;

  private StartOnAttach() {}
}
