package kontiki.node.kubelet.probe;

import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.GRPCAction;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LifecycleHandler;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.TCPSocketAction;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.ExecSyncResponse;
import kontiki.node.kubelet.runtime.ContainerConfigException;
import kontiki.node.kubelet.runtime.ProbeCommandExpander;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.orchestrator.api.value.IpAddresses;
import org.jspecify.annotations.Nullable;

/** Runs the actions of probes and hooks: exec, httpGet, tcpSocket, grpc. Blocks; thread-safe. */
public final class ProbeAndHookRunner {
  /** The Kubernetes version in the User-Agent header. */
  private static final String VERSION =
      KubeletConfig.VERSION.replaceFirst("^v(\\d+\\.\\d+).*", "$1");

  /** The timeout for hooks that are not bounded by their pod's grace period. */
  private static final Duration HOOK_TIMEOUT = Duration.ofMinutes(10);

  private final CriRuntime runtime;

  /** The container that a probe or hook runs against. */
  public record Target(Container container, String containerId, String podIp) {}

  public ProbeAndHookRunner(CriRuntime runtime) {
    this.runtime = runtime;
  }

  public ProbeOrHookResult runProbe(Probe probe, Target target) {
    Duration timeout =
        Duration.ofSeconds(Math.max(1, Objects.requireNonNullElse(probe.getTimeoutSeconds(), 1)));
    if (probe.getExec() != null) {
      try {
        return exec(
            ProbeCommandExpander.expand(target.container(), probe.getExec().getCommand()),
            target,
            timeout);
      } catch (ContainerConfigException tooLong) {
        return ProbeOrHookResult.unknown(String.valueOf(tooLong.getMessage()));
      }
    }
    if (probe.getHttpGet() != null) {
      return http(
          probe.getHttpGet(),
          target,
          timeout,
          "kube-probe/" + VERSION,
          ProbeAndHookRunner::probeResult);
    }
    if (probe.getTcpSocket() != null) {
      return tcp(probe.getTcpSocket(), target, timeout);
    }
    if (probe.getGrpc() != null) {
      GRPCAction grpc = probe.getGrpc();
      return withAddress(
          null,
          new IntOrString(grpc.getPort()),
          target,
          (host, port) ->
              GrpcProber.check(
                  host,
                  port,
                  Objects.requireNonNullElse(grpc.getService(), ""),
                  "kube-probe/" + VERSION,
                  timeout));
    }
    return ProbeOrHookResult.failure("the probe has no action");
  }

  /** Runs a hook and waits for it to finish. */
  public ProbeOrHookResult runHook(LifecycleHandler hook, Target target) {
    return runHook(hook, target, HOOK_TIMEOUT);
  }

  public ProbeOrHookResult runHook(LifecycleHandler hook, Target target, Duration timeout) {
    if (hook.getExec() != null) {
      return exec(hook.getExec().getCommand(), target, timeout);
    }
    if (hook.getHttpGet() != null) {
      // As in Kubernetes, any response means that the hook was delivered.
      return http(
          hook.getHttpGet(),
          target,
          timeout,
          "kube-lifecycle/" + VERSION,
          _ -> ProbeOrHookResult.SUCCESS);
    }
    if (hook.getSleep() != null) {
      return sleep(
          Duration.ofSeconds(Objects.requireNonNullElse(hook.getSleep().getSeconds(), 0L)),
          timeout);
    }
    return ProbeOrHookResult.failure(
        "a hook needs exec, httpGet or sleep; tcpSocket is not supported");
  }

  private static ProbeOrHookResult sleep(Duration duration, Duration timeout) {
    try {
      Thread.sleep(duration.compareTo(timeout) > 0 ? timeout : duration);
      return ProbeOrHookResult.SUCCESS;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return ProbeOrHookResult.failure("interrupted");
    }
  }

  private ProbeOrHookResult exec(List<String> command, Target target, Duration timeout) {
    try {
      ExecSyncResponse response =
          runtime.execSync(target.containerId(), command, Math.max(1, timeout.toSeconds()));
      if (response.getExitCode() == 0) {
        return ProbeOrHookResult.SUCCESS;
      }
      ByteString output = response.getStdout().concat(response.getStderr());
      String text =
          output
              .substring(0, Math.min(output.size(), ProbeOrHookResult.MAX_MESSAGE))
              .toStringUtf8();
      return ProbeOrHookResult.failure(
          text.isBlank() ? "command exited with " + response.getExitCode() : text);
    } catch (CriException failure) {
      return failure.reason() == CriException.Reason.DEADLINE_EXCEEDED
          ? ProbeOrHookResult.failure("command timed out after " + timeout.toSeconds() + "s")
          : ProbeOrHookResult.unknown(String.valueOf(failure.getMessage()));
    }
  }

  private static ProbeOrHookResult probeResult(int status) {
    if (status < 200 || status >= 400) {
      return ProbeOrHookResult.failure("HTTP probe failed with statuscode: " + status);
    }
    return status < 300
        ? ProbeOrHookResult.SUCCESS
        : new ProbeOrHookResult(
            ProbeOrHookResult.Outcome.WARNING,
            "Probe terminated redirects, status code: " + status);
  }

  private static ProbeOrHookResult http(
      HTTPGetAction action,
      Target target,
      Duration timeout,
      String userAgent,
      IntFunction<ProbeOrHookResult> statusToResult) {
    return withAddress(
        action.getHost(),
        action.getPort(),
        target,
        (host, port) ->
            HttpProbeRequest.of(action, host, port, userAgent).run(timeout, statusToResult));
  }

  private static ProbeOrHookResult tcp(TCPSocketAction action, Target target, Duration timeout) {
    return withAddress(
        action.getHost(),
        action.getPort(),
        target,
        (host, port) -> {
          try (ProbeSocket socket = new ProbeSocket(System.nanoTime() + timeout.toNanos())) {
            socket.connect(host, port);
            return ProbeOrHookResult.SUCCESS;
          } catch (ProbeSocket.LookupTimeoutException slow) {
            return ProbeOrHookResult.unknown(String.valueOf(slow.getMessage()));
          } catch (IOException | IllegalArgumentException refused) {
            return ProbeOrHookResult.failure(
                "dial tcp " + IpAddresses.withPort(host, port) + ": " + refused.getMessage());
          }
        });
  }

  /** Resolves the action's host and port, and runs the check against them. */
  private static ProbeOrHookResult withAddress(
      @Nullable String actionHost,
      IntOrString actionPort,
      Target target,
      BiFunction<String, Integer, ProbeOrHookResult> check) {
    String host = actionHost == null || actionHost.isEmpty() ? target.podIp() : actionHost;
    if (host.isEmpty()) {
      // An empty host name would mean the node's loopback address.
      return ProbeOrHookResult.unknown("the pod has no IP address");
    }
    int port = port(actionPort, target.container());
    return port > 0
        ? check.apply(host, port)
        : ProbeOrHookResult.unknown("the container has no port named " + actionPort.getStrVal());
  }

  /** Resolves a port to its number. A named port is looked up in the container's ports. */
  static int port(IntOrString port, Container container) {
    if (port.getIntVal() != null) {
      return port.getIntVal();
    }
    String name = port.getStrVal();
    for (ContainerPort candidate : container.getPorts()) {
      if (name.equals(candidate.getName())) {
        return candidate.getContainerPort();
      }
    }
    return name.matches("\\d{1,5}") ? Integer.parseInt(name) : -1;
  }
}
