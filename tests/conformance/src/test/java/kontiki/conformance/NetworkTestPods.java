package kontiki.conformance;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.orchestrator.client.ListOptions;

/**
 * Server and client pods for network tests. Requests come from inside the cluster and are retried
 * until the result is as expected, because proxy rules and DNS lag slightly behind the objects.
 */
final class NetworkTestPods {
  /** The name of the default client pod. */
  static final String CLIENT = "client";

  /** The UDP port of a {@link #tools} pod. */
  static final int UDP_PORT = 8081;

  private static final String HTTP =
      """
      timeout 120 sh -c 'while true; do
        seen=$(for i in $(seq 20); do timeout 2 wget -qO- "%s" 2>/dev/null || echo nobody; done)
        set -- $(echo "$seen" | sed "s/.* //" | sort -u)
        if %s; then echo $*; exit; fi
        sleep 1
      done'
      """;

  private static final String UDP_SERVER =
      "use IO::Socket::INET; my $s = IO::Socket::INET->new(Proto => \"udp\", LocalPort => "
          + UDP_PORT
          + ") or die $!; while (1) { $s->send($ENV{HOSTNAME}) if defined $s->recv(my $m, 100) }";

  private static final String UDP_CLIENT =
      """
      use IO::Socket::INET;
      for (1 .. 60) {
        my $s = IO::Socket::INET->new(Proto => "udp", PeerAddr => $ARGV[0], PeerPort => $ARGV[1]);
        $s->send("who is there");
        my $r = "";
        vec($r, fileno $s, 1) = 1;
        if (select($r, undef, undef, 1) && defined $s->recv(my $m, 100)) { print $m; exit }
        select(undef, undef, undef, 1);
      }
      die "nobody answers at $ARGV[0]:$ARGV[1]";
      """;

  private NetworkTestPods() {}

  /** Creates a web server on port 8080 that responds with its name. */
  static void web(TestNamespace space, String name, String app, String moreSpec) {
    create(space, name, app, moreSpec, "");
  }

  /** Creates a client pod. */
  static void client(TestNamespace space) {
    create(space, CLIENT, CLIENT, "", ", command: [sleep, '900']");
    space.awaitReady(CLIENT);
  }

  /**
   * Creates a pod with its node's programs, for tasks that the sample image cannot do. It responds
   * with its name at {@link #UDP_PORT} and, like the sample, over HTTP.
   */
  static void tools(TestNamespace space, String name, String app, String moreSpec) {
    toolsWithPort(space, name, app, moreSpec, "");
  }

  /** Creates a tools pod with a host port. */
  static void toolsWithPort(
      TestNamespace space, String name, String app, String moreSpec, String port) {
    String run = "sh, -c, '/app/kubia & exec /usr/bin/perl -e \"$0\"', '" + UDP_SERVER + "'";
    createTools(space, name, app, moreSpec, run, ", ports: [" + port + "]");
  }

  /** Creates a tools pod that runs a custom script. */
  static void toolsWithScript(TestNamespace space, String name, String script) {
    createTools(space, name, name, "", "sh, -c, '" + script + "'", "");
  }

  /** Creates a client tools pod in a node's host network. */
  static void hostNetworkTools(TestNamespace space, String name, String node) {
    createTools(space, name, "asks", "hostNetwork: true, " + pinnedTo(node), "sleep, '900'", "");
  }

  private static void createTools(
      TestNamespace space,
      String name,
      String app,
      String moreSpec,
      String run,
      String moreContainer) {
    StringBuilder mounts = new StringBuilder();
    StringBuilder volumes = new StringBuilder("volumes: [");
    for (String directory : List.of("usr", "lib", "lib64")) {
      mounts.append("{name: %1$s, mountPath: /%1$s, readOnly: true}, ".formatted(directory));
      volumes.append("{name: %1$s, hostPath: {path: /%1$s}}, ".formatted(directory));
    }
    create(
        space,
        name,
        app,
        volumes + "]" + (moreSpec.isEmpty() ? "" : ", " + moreSpec),
        ", command: [%s], volumeMounts: [%s]%s".formatted(run, mounts, moreContainer));
  }

  private static void create(
      TestNamespace space, String name, String app, String moreSpec, String moreContainer) {
    space.create(
        Pod.class,
        """
        metadata: {name: %s, labels: {app: %s}}
        spec: {%sterminationGracePeriodSeconds: 1, containers: [
          {name: main, image: kontiki/kubia, imagePullPolicy: IfNotPresent%s}]}
        """
            .formatted(name, app, moreSpec.isEmpty() ? "" : moreSpec + ", ", moreContainer));
  }

  static void service(TestNamespace space, String name, String spec) {
    space.create(Service.class, "metadata: {name: %s}\nspec: {%s}\n".formatted(name, spec));
  }

  /** Waits until exactly these pods respond at a URL. */
  static void awaitPods(TestNamespace space, String client, String url, String... pods) {
    until(space, client, url, "[ \"$*\" = \"%s\" ]".formatted(String.join(" ", pods)));
  }

  /** Waits until the same pod responds twenty times. */
  static void awaitSameBackend(TestNamespace space, String client, String url) {
    until(space, client, url, "[ $# = 1 ] && [ $1 != nobody ]");
  }

  /** Waits until different pods respond to one client. */
  static void awaitSeveralBackends(TestNamespace space, String client, String url) {
    until(space, client, url, "[ $# -gt 1 ] && [ $1 != nobody ]");
  }

  private static String until(TestNamespace space, String client, String url, String wanted) {
    return space.shell(client, HTTP.formatted(url, wanted));
  }

  /** Sends UDP requests from a tools pod, and returns which {@link #tools} pods respond. */
  static String queryOverUdp(TestNamespace space, String client, String host, int port) {
    return perl(space, client, UDP_CLIENT, host, Integer.toString(port));
  }

  /** Runs a Perl program in a {@link #tools} pod and returns its output. */
  static String perl(TestNamespace space, String pod, String program, String... arguments) {
    String[] command = new String[7 + arguments.length];
    List<String> words = List.of("exec", "--quiet", pod, "--", "/usr/bin/perl", "-e", program);
    words.toArray(command);
    System.arraycopy(arguments, 0, command, words.size(), arguments.length);
    return space.kubectl(command);
  }

  /** Returns the schedulable nodes with their internal addresses. */
  static Map<String, String> nodes(TestNamespace space) {
    Map<String, String> nodes = new TreeMap<>();
    for (Node node : space.of(Node.class).list(ListOptions.ALL).items()) {
      if (!Boolean.TRUE.equals(node.getSpec().getUnschedulable())) {
        node.getStatus().getAddresses().stream()
            .filter(address -> address.getType().equals("InternalIP"))
            .map(NodeAddress::getAddress)
            .findFirst()
            .ifPresent(address -> nodes.put(WorkloadFixtures.name(node), address));
      }
    }
    return nodes;
  }

  /** Returns the part of a pod spec that pins it to one node. */
  static String pinnedTo(String node) {
    return "nodeSelector: {kubernetes.io/hostname: '%s'}, tolerations: [{operator: Exists}]"
        .formatted(node);
  }

  static String address(TestNamespace space, String pod) {
    return space.awaitReady(pod).getStatus().getPodIP();
  }
}
