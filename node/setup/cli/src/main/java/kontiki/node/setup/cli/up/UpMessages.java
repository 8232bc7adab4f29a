package kontiki.node.setup.cli.up;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.host.processes.ClusterCgroups;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.value.IpAddresses;

/** What {@code kontiki up} prints before and after it starts a cluster. */
final class UpMessages {
  private UpMessages() {}

  static void announce(ClusterSpec cluster, boolean exists, StepPrinter printer) {
    printer.step(
        (exists ? "found" : "starting")
            + " a cluster in "
            + cluster.dataDirectory()
            + ": "
            + cluster.members()
            + (cluster.members() == 1 ? " etcd member, " : " etcd members, ")
            + cluster.nodes()
            + (cluster.nodes() == 1 ? " node" : " nodes")
            + " (cgroup "
            + ClusterCgroups.version().name().toLowerCase(Locale.ROOT)
            + ")");
    if (cluster.slot().isNamed()) {
      NetworkSpec network = cluster.network();
      printer.step(
          "API server %s, pods %s, services %s"
              .formatted(network.server(), network.podCidr(), network.serviceCidr()));
    }
  }

  static String missingAtBoot(Path directory) {
    return ("there is no cluster in %1$s, and kontiki.service never creates one: mount its disk,"
            + " or run '%2$s up', with --data-dir if the cluster is in another directory")
        .formatted(directory, ProgramName.NAME);
  }

  static void printNextSteps(ClusterSpec cluster, StepPrinter printer, PrintWriter out) {
    if (ProgramName.isInContainer()) {
      return; // the addresses and commands differ outside of the container
    }
    if (cluster.network().isHostNode()) {
      out.println("This host has rejoined its cluster as node " + cluster.network().node() + ".");
      return;
    }
    String ready = cluster.nodes() == 1 ? "node ready" : cluster.nodes() + " nodes ready";
    out.println(
        String.format(Locale.ROOT, "%n%s after %.1f s. Now try:", ready, printer.seconds()));
    out.println(
        """
          ./kontiki ctl create deployment web --image %s
          ./kontiki ctl expose deployment web --type NodePort --port 80 --target-port %d
          ./kontiki ctl get pods,services -o wide
          curl http://%s:NODEPORT/
          ./kontiki dashboard

        kubectl works too. './kontiki %s' diagnoses host and network problems.
        './kontiki %s' shows the components.
        %s.\
        """
            .replace("./kontiki", ProgramName.NAME)
            .formatted(
                cluster.outbound() ? "nginx" : "kontiki/kubia",
                cluster.outbound() ? 80 : 8080,
                IpAddresses.inUrl(cluster.localNodes().getFirst().address()),
                cluster.slot().subcommand("doctor"),
                cluster.slot().subcommand("status"),
                cluster.teardownAdvice()));
  }
}
