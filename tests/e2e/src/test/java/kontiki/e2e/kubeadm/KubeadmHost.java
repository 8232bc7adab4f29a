package kontiki.e2e.kubeadm;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import kontiki.e2e.fixture.DetachedCommand;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.LocalCommands;
import kontiki.e2e.fixture.Result;

/** A test host that has Helm and the programs of Kubernetes from conda-forge on its PATH. */
final class KubeadmHost {
  private final Host host;
  private final String variables;
  private final Map<String, DetachedCommand> processes = new HashMap<>();

  KubeadmHost(Host host) {
    this.host = host;
    variables =
        "export KUBECONFIG=%s PATH=%s:%s:$PATH\n"
            .formatted(
                KubeadmCluster.KUBECONFIG,
                Path.of(LocalCommands.condaProgram("kubernetes=1.34", "kubeadm")).getParent(),
                Path.of(LocalCommands.condaProgram("kubernetes-helm=3.19", "helm")).getParent());
    host.run(LocalCommands.resource("kubelet/prepare-host").toString()).succeeds();
    // The host starts with a copy of this machine's /etc.
    shell("cd /etc; rm -rf kubernetes cni; mkdir -p kubernetes/manifests.stopped cni/net.d")
        .succeeds();
  }

  Host host() {
    return host;
  }

  /** Like {@link Host#shell}. */
  Result shell(String script) {
    return host.shell(variables + script);
  }

  /** Starts a program in the background. A shell expands the arguments. */
  DetachedCommand start(String program, String arguments) {
    String script = variables + "exec " + program + " " + arguments;
    var process = new DetachedCommand(host, program, "bash", "-ec", script);
    processes.put(program, process);
    return process;
  }

  /** Stops a program, by force after five seconds: an API server would wait for its watches. */
  void stop(String program) {
    DetachedCommand process = processes.remove(program);
    shell(
            "kill %1$s; timeout 5 tail --pid=%1$s -s0.1 -f /dev/null || kill -9 %1$s || [ ! -e /proc/%1$s ]"
                .formatted(process.pid()))
        .succeeds();
    process.awaitExit(60);
  }
}
