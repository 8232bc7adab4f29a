package kontiki.node.proxy.packets;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import kontiki.orchestrator.objects.network.Protocol;

/** Probes every port and protocol between the pods of three namespaces with three pods each. */
final class ReachabilityMatrix {
  /** An allowed connection succeeds at once, but a busy host may need longer. */
  static final int ALLOWED_MILLIS = 10_000;

  static final int REFUSED_MILLIS = 300;

  /** A pod and its network namespace. */
  record TestPod(String namespace, String name, String address, String network) {
    boolean is(String full) {
      return full.equals(toString());
    }

    @Override
    public String toString() {
      return namespace + "/" + name;
    }
  }

  /** A port on which every pod listens. */
  record Port(Protocol protocol, int number) {
    boolean isTcp(int other) {
      return protocol == Protocol.TCP && number == other;
    }

    @Override
    public String toString() {
      return protocol + " " + number;
    }
  }

  /** Decides whether a connection is expected to be allowed. */
  interface Expectation {
    boolean allows(TestPod from, TestPod to, Port port);
  }

  private record Cell(TestPod from, TestPod to, Port port) {}

  final List<TestPod> members = new ArrayList<>();
  private final List<Port> ports =
      Stream.of(Protocol.values())
          .filter(protocol -> protocol != Protocol.SCTP || SctpSocket.isSupported())
          .flatMap(protocol -> Stream.of(80, 81, 82).map(number -> new Port(protocol, number)))
          .toList();
  private final NetworkLab lab;

  ReachabilityMatrix(NetworkLab lab) throws Exception {
    this.lab = lab;
    for (String namespace : List.of("x", "y", "z")) {
      for (String name : List.of("a", "b", "c")) {
        String address = "10.244.1." + (10 + members.size());
        String network = lab.addPod(address);
        members.add(new TestPod(namespace, name, address, network));
        for (Port port : ports) {
          switch (port.protocol()) {
            case TCP -> lab.serveTcp(network, namespace + name, address, port.number());
            case UDP -> lab.serveUdp(network, namespace + name, address, port.number());
            case SCTP -> lab.serveSctp(network, address, port.number());
          }
        }
      }
    }
  }

  /** Runs all probes concurrently and prints the results. A pod can always reach itself. */
  void assertReachability(String title, Expectation others) throws Exception {
    Expectation expected = (from, to, port) -> from.equals(to) || others.allows(from, to, port);
    Map<Cell, Future<Boolean>> tries = new HashMap<>();
    try (ExecutorService all = Executors.newVirtualThreadPerTaskExecutor()) {
      for (TestPod from : members) {
        for (TestPod to : members) {
          for (Port port : ports) {
            int millis = expected.allows(from, to, port) ? ALLOWED_MILLIS : REFUSED_MILLIS;
            tries.put(new Cell(from, to, port), all.submit(() -> reaches(from, to, port, millis)));
          }
        }
      }
    }
    Set<Cell> reached = new HashSet<>();
    for (var one : tries.entrySet()) {
      if (one.getValue().get()) {
        reached.add(one.getKey());
      }
    }
    String found = formatMatrix((from, to, port) -> reached.contains(new Cell(from, to, port)));
    System.out.printf(
        "%s: %d of %d pass (.), from rows to columns%n%s%n",
        title, reached.size(), tries.size(), found);
    assertThat(found).isEqualTo(formatMatrix(expected));
  }

  private String formatMatrix(Expectation reach) {
    StringBuilder text = new StringBuilder("   ");
    ports.forEach(port -> text.append("  %-9s".formatted(port)));
    for (TestPod from : members) {
      text.append('\n').append(from);
      for (Port port : ports) {
        text.append("  ");
        members.forEach(to -> text.append(reach.allows(from, to, port) ? '.' : 'X'));
      }
    }
    return text.toString();
  }

  private boolean reaches(TestPod from, TestPod to, Port port, int millis) throws Exception {
    try {
      return switch (port.protocol()) {
        case TCP ->
            lab.tcp(from.network(), to.address(), port.number(), millis)
                .startsWith(to.namespace() + to.name());
        case UDP -> NetnsExecutor.in(from.network(), () -> responds(to, port, millis));
        case SCTP ->
            NetnsExecutor.in(
                from.network(),
                () -> {
                  try (SctpSocket client = new SctpSocket()) {
                    return client.connects(to.address(), port.number(), millis);
                  }
                });
      };
    } catch (SocketTimeoutException dropped) {
      return false;
    }
  }

  /** Retries, because a datagram may be lost among so many. */
  private static boolean responds(TestPod to, Port port, int millis) throws IOException {
    try (DatagramSocket client = new DatagramSocket()) {
      client.connect(new InetSocketAddress(to.address(), port.number()));
      client.setSoTimeout(REFUSED_MILLIS);
      int left = millis;
      while (left > 0) {
        DatagramPacket packet = new DatagramPacket(new byte[1], 1);
        client.send(packet);
        try {
          client.receive(packet);
          return true;
        } catch (SocketTimeoutException lost) {
          left -= REFUSED_MILLIS;
        }
      }
      return false;
    }
  }
}
