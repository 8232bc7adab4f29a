package kontiki.conformance.ports;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kontiki.node.setup.host.processes.ClusterProcessFinder;
import kontiki.node.setup.host.processes.ProcessIdentity;

/**
 * A TCP port on which a cluster listens, as reported by the kernel.
 *
 * @param process a process in the port's network namespace
 * @param owner the name of the listening program
 * @param address an IP literal that is valid in that namespace
 */
record ClusterPort(long process, String owner, String address, int port) {
  /** Fields of proc_net(5). */
  private static final int LOCAL = 1;

  private static final int STATE = 3;
  private static final int INODE = 9;

  private static final String STATE_LISTEN = "0A";

  /**
   * The start of ip_local_port_range. The kernel assigns these ports, so the number identifies
   * nothing.
   */
  private static final int FIRST_EPHEMERAL_PORT = 32_768;

  /** Returns the address and port, as seen from the port's network namespace. */
  String endpoint() {
    return address + " " + port;
  }

  /** Returns the port's network namespace. */
  String namespace() throws IOException {
    return namespace(Long.toString(process));
  }

  /**
   * Returns the name used in the documentation: the port number, or the program for an ephemeral
   * port.
   */
  String name() {
    return port < FIRST_EPHEMERAL_PORT ? Integer.toString(port) : owner;
  }

  /**
   * Returns every port on which a cluster process listens, and every open port in the cluster's own
   * network namespaces regardless of its owner.
   */
  static List<ClusterPort> all(String cluster) throws IOException {
    Map<String, ClusterPort> found = new TreeMap<>();
    for (ProcessIdentity process : new ClusterProcessFinder(cluster).all()) {
      try {
        add(process, found);
      } catch (NoSuchFileException ended) {
        assertThat(process.isAlive()).as("%s: %s", process, ended.getMessage()).isFalse();
      }
    }
    return new ArrayList<>(found.values());
  }

  private static void add(ProcessIdentity process, Map<String, ClusterPort> found)
      throws IOException {
    String pid = Long.toString(process.pid());
    String namespace = namespace(pid);
    boolean isClusters = !namespace.equals(namespace("self"));
    Set<String> own = sockets(pid);
    for (String table : List.of("tcp", "tcp6")) {
      for (String line : Files.readAllLines(Path.of("/proc", pid, "net", table))) {
        String[] fields = line.strip().split("\\s+");
        boolean isOwn = own.contains(fields[INODE]);
        String key = namespace + " " + fields[LOCAL];
        if (fields[STATE].equals(STATE_LISTEN)
            && (isOwn || (isClusters && !found.containsKey(key)))) {
          String[] local = fields[LOCAL].split(":");
          int port = Integer.parseInt(local[1], 16);
          String owner = isOwn ? process.name() : "another program";
          found.put(key, new ClusterPort(process.pid(), owner, address(local[0]), port));
        }
      }
    }
  }

  private static String namespace(String pid) throws IOException {
    return Files.readSymbolicLink(Path.of("/proc", pid, "ns", "net")).toString();
  }

  /** Returns the inodes of a process's sockets. */
  private static Set<String> sockets(String pid) throws IOException {
    Set<String> inodes = new HashSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of("/proc", pid, "fd"))) {
      for (Path file : files) {
        if (Files.isSymbolicLink(file)) {
          String target = Files.readSymbolicLink(file).toString();
          inodes.add(target.replaceAll("^socket:\\[|]$", ""));
        }
      }
    }
    return inodes;
  }

  /**
   * Parses an address in four-byte groups of host byte order. The wildcard address becomes
   * loopback.
   */
  private static String address(String digits) throws IOException {
    ByteBuffer words = ByteBuffer.wrap(HexFormat.of().parseHex(digits));
    ByteBuffer octets = ByteBuffer.allocate(words.capacity()).order(ByteOrder.nativeOrder());
    while (words.hasRemaining()) {
      octets.putInt(words.getInt());
    }
    InetAddress address = InetAddress.getByAddress(octets.array());
    return address.isAnyLocalAddress() ? "127.0.0.1" : address.getHostAddress();
  }
}
