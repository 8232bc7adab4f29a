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
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.runtime.ContainerConfigException;
import kontiki.node.kubelet.runtime.ProbeCommands;
import kontiki.orchestrator.api.value.IpAddresses;
import org.jspecify.annotations.Nullable;

/** Runs the actions of probes and hooks: exec, httpGet, tcpSocket, grpc. Blocks; thread-safe. */
public final class Handlers {
  /** The Kubernetes version in the User-Agent header. */
  private static final String VERSION =
      KubeletConfig.VERSION.replaceFirst("^v(\\d+\\.\\d+).*", "$1");

  /** The timeout for hooks that are not bounded by their pod's grace period. */
  private static final Duration HOOK_LIMIT = Duration.ofMinutes(10);

  private final CriRuntime runtime;

  /** The container that a probe or hook runs against. */
  public record Target(Container container, String containerId, String podIp) {}

  public Handlers(CriRuntime runtime) {
    this.runtime = runtime;
  }

  public HandlerResult probe(Probe probe, Target target) {
    Duration timeout = Duration.ofSeconds(Math.max(1, orElse(probe.getTimeoutSeconds(), 1)));
    if (probe.getExec() != null) {
      try {
        return exec(
            ProbeCommands.expand(target.container(), probe.getExec().getCommand()),
            target,
            timeout);
      } catch (ContainerConfigException tooLong) {
        return HandlerResult.unknown(String.valueOf(tooLong.getMessage()));
      }
    }
    if (probe.getHttpGet() != null) {
      return http(probe.getHttpGet(), target, timeout, "kube-probe/" + VERSION, Handlers::judge);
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
              GrpcHealth.check(
                  host,
                  port,
                  Objects.requireNonNullElse(grpc.getService(), ""),
                  "kube-probe/" + VERSION,
                  timeout));
    }
    return HandlerResult.bad("the probe has no action");
  }

  /** Runs a hook and waits for it to finish. */
  public HandlerResult hook(LifecycleHandler hook, Target target) {
    return hook(hook, target, HOOK_LIMIT);
  }

  public HandlerResult hook(LifecycleHandler hook, Target target, Duration limit) {
    if (hook.getExec() != null) {
      return exec(hook.getExec().getCommand(), target, limit);
    }
    if (hook.getHttpGet() != null) {
      // As in Kubernetes, any response means that the hook was delivered.
      return http(
          hook.getHttpGet(), target, limit, "kube-lifecycle/" + VERSION, _ -> HandlerResult.GOOD);
    }
    if (hook.getSleep() != null) {
      return sleep(Duration.ofSeconds(orElse(hook.getSleep().getSeconds(), 0L)), limit);
    }
    return HandlerResult.bad("a hook needs exec, httpGet or sleep; tcpSocket is not supported");
  }

  private static HandlerResult sleep(Duration asked, Duration limit) {
    try {
      Thread.sleep(asked.compareTo(limit) > 0 ? limit : asked);
      return HandlerResult.GOOD;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return HandlerResult.bad("interrupted");
    }
  }

  private HandlerResult exec(List<String> command, Target target, Duration timeout) {
    try {
      ExecSyncResponse answer =
          runtime.execSync(target.containerId(), command, Math.max(1, timeout.toSeconds()));
      if (answer.getExitCode() == 0) {
        return HandlerResult.GOOD;
      }
      ByteString output = answer.getStdout().concat(answer.getStderr());
      String text =
          output.substring(0, Math.min(output.size(), HandlerResult.MAX_MESSAGE)).toStringUtf8();
      return HandlerResult.bad(
          text.isBlank() ? "command exited with " + answer.getExitCode() : text);
    } catch (CriException failure) {
      return failure.reason() == CriException.Reason.DEADLINE_EXCEEDED
          ? HandlerResult.bad("command timed out after " + timeout.toSeconds() + "s")
          : HandlerResult.unknown(String.valueOf(failure.getMessage()));
    }
  }

  private static HandlerResult judge(int status) {
    if (status < 200 || status >= 400) {
      return HandlerResult.bad("HTTP probe failed with statuscode: " + status);
    }
    return status < 300
        ? HandlerResult.GOOD
        : new HandlerResult(
            HandlerResult.Outcome.WARNING, "Probe terminated redirects, status code: " + status);
  }

  private static HandlerResult http(
      HTTPGetAction action,
      Target target,
      Duration timeout,
      String agent,
      IntFunction<HandlerResult> judge) {
    return withAddress(
        action.getHost(),
        action.getPort(),
        target,
        (host, port) -> HttpCheck.of(action, host, port, agent).run(timeout, judge));
  }

  private static HandlerResult tcp(TCPSocketAction action, Target target, Duration timeout) {
    return withAddress(
        action.getHost(),
        action.getPort(),
        target,
        (host, port) -> {
          try (ProbeSocket socket = new ProbeSocket(System.nanoTime() + timeout.toNanos())) {
            socket.connect(host, port);
            return HandlerResult.GOOD;
          } catch (ProbeSocket.LookupTimeoutException slow) {
            return HandlerResult.unknown(String.valueOf(slow.getMessage()));
          } catch (IOException | IllegalArgumentException refused) {
            return HandlerResult.bad(
                "dial tcp " + IpAddresses.withPort(host, port) + ": " + refused.getMessage());
          }
        });
  }

  /** Resolves the action's host and port, and runs the check against them. */
  private static HandlerResult withAddress(
      @Nullable String askedHost,
      IntOrString askedPort,
      Target target,
      BiFunction<String, Integer, HandlerResult> check) {
    String host = askedHost == null || askedHost.isEmpty() ? target.podIp() : askedHost;
    if (host.isEmpty()) {
      // An empty host name would mean the node's loopback address.
      return HandlerResult.unknown("the pod has no IP address");
    }
    int port = port(askedPort, target.container());
    return port > 0
        ? check.apply(host, port)
        : HandlerResult.unknown("the container has no port named " + askedPort.getStrVal());
  }

  /** Resolves a port to its number. A named port is looked up in the container's ports. */
  static int port(IntOrString port, Container container) {
    if (port.getIntVal() != null) {
      return port.getIntVal();
    }
    String name = port.getStrVal();
    for (ContainerPort candidate :
        Objects.requireNonNullElse(container.getPorts(), List.<ContainerPort>of())) {
      if (name.equals(candidate.getName())) {
        return candidate.getContainerPort();
      }
    }
    return name.matches("\\d{1,5}") ? Integer.parseInt(name) : -1;
  }

  static <T> T orElse(@Nullable T value, T otherwise) {
    return value == null ? otherwise : value;
  }
}
