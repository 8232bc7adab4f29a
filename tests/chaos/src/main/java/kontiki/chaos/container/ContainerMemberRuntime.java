package kontiki.chaos.container;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Network.Ipam;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import kontiki.chaos.cluster.ChaosEtcdMember;
import kontiki.chaos.cluster.MemberRuntime;
import kontiki.chaos.fault.PeerProxyNetwork;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.startupcheck.StartupCheckStrategy;

/**
 * Runs members in containers on a Docker daemon that this process starts. Each member has an
 * address in a per-cluster network. Peers connect through proxies on that network's gateway, and
 * clients through ports on the host's loopback. No packet can leave the host.
 */
public final class ContainerMemberRuntime implements MemberRuntime {
  private static final int CLIENT_PORT = 2379;
  private static final int PEER_PORT = 2380;

  /** Counts this process's cluster networks. The daemon's network namespace has no others. */
  private static final AtomicInteger NETWORKS = new AtomicInteger();

  private static final int MAX_NETWORKS = 250;

  /** The first address is the gateway. */
  private static final int FIRST_MEMBER = 2;

  /** Connections to a container that has just exited hang instead of being refused. */
  private static final int DIAL_MILLIS = 1_000;

  /** Environment variables with this prefix are passed on to the members. */
  private static final String ENV_PREFIX = "KONTIKI_";

  /** Appends the output of the process to a file. */
  private static final String START_SCRIPT = "exec \"$@\" >>\"$0\" 2>&1";

  private final Path directory;
  private final String image;
  private final String subnetRange;
  private final ProcessNetworkNamespace namespace;
  private final Network bridge;
  private final Map<String, String> addresses = new ConcurrentHashMap<>();
  private final Map<String, MemberContainer> containers = new ConcurrentHashMap<>();
  private final PeerProxyNetwork peers = new PeerProxyNetwork(this::memberAt);
  private final PeerProxyNetwork clients = new PeerProxyNetwork(_ -> Optional.empty());

  private ContainerMemberRuntime(
      Path directory,
      String image,
      String subnetRange,
      ProcessNetworkNamespace namespace,
      Network bridge) {
    this.directory = directory;
    this.image = image;
    this.subnetRange = subnetRange;
    this.namespace = namespace;
    this.bridge = bridge;
  }

  /** Returns why members cannot run in containers on this host, or empty if they can. */
  public static Optional<String> unsupportedReason() {
    return PrivateDockerDaemon.unsupportedReason();
  }

  /**
   * Starts the Docker daemon if necessary and creates a network for one cluster.
   *
   * @param directory mounted into the members at the same path
   * @throws IOException if the daemon cannot be started or used, with the reason
   */
  public static ContainerMemberRuntime open(Path directory) throws IOException {
    PrivateDockerDaemon docker = PrivateDockerDaemon.getOrStart();
    try {
      var host = DockerClientFactory.instance().getTransportConfig().getDockerHost();
      if (!Path.of(host.getPath()).equals(docker.socket())) {
        throw new IOException(
            "members must run on a private Docker daemon, but Testcontainers is configured to use "
                + host
                + ": unset DOCKER_HOST and check ~/.testcontainers.properties");
      }
      String image = MemberImage.build();
      String subnetRange = "10.0." + NETWORKS.getAndIncrement() % MAX_NETWORKS + ".";
      return new ContainerMemberRuntime(
          directory.toAbsolutePath(),
          image,
          subnetRange,
          docker.network(),
          bridge(subnetRange + "0/24"));
    } catch (IllegalStateException | DockerException e) {
      throw new IOException("Docker request failed: " + e.getMessage(), e);
    }
  }

  private static Network bridge(String subnet) {
    var subnetRange = new Ipam().withConfig(new Ipam.Config().withSubnet(subnet));
    var network =
        Network.builder()
            .createNetworkCmdModifier(command -> command.withInternal(true).withIpam(subnetRange))
            .build();
    // The network is created lazily, when its ID is first requested.
    var _ = network.getId();
    return network;
  }

  private String address(String member) {
    return Objects.requireNonNull(addresses.get(member), member);
  }

  private String gateway() {
    return subnetRange + 1;
  }

  private Optional<String> memberAt(InetSocketAddress caller) {
    return addresses.entrySet().stream()
        .filter(each -> each.getValue().equals(caller.getAddress().getHostAddress()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Includes the gateway address, because peers reach a member through its proxy there. */
  @Override
  public List<String> addresses(String member) {
    addresses.putIfAbsent(member, subnetRange + (FIRST_MEMBER + addresses.size()));
    return List.of(address(member), gateway());
  }

  @Override
  public PeerProxyNetwork network() {
    return peers;
  }

  @Override
  public List<String> namespacePrefix() {
    return namespace.command();
  }

  @Override
  public Urls open(String member) throws IOException {
    var published = ServerSocketChannel.open();
    published.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    clients.add(member, published, () -> dial(member, CLIENT_PORT));
    var proxy = namespace.listener();
    proxy.bind(new InetSocketAddress(InetAddress.ofLiteral(gateway()), 0));
    peers.add(member, proxy, () -> dial(member, PEER_PORT));
    return new Urls(
        url(address(member), CLIENT_PORT),
        url("127.0.0.1", port(published)),
        url(address(member), PEER_PORT),
        url(gateway(), port(proxy)));
  }

  private static String url(String address, int port) {
    return "https://" + address + ":" + port;
  }

  private static int port(ServerSocketChannel listener) throws IOException {
    return ((InetSocketAddress) listener.getLocalAddress()).getPort();
  }

  private SocketChannel dial(String member, int port) throws IOException {
    var container = containers.get(member);
    if (container == null || !container.exists()) {
      throw new ConnectException(member + " is not running");
    }
    var socket = namespace.socket();
    try {
      var address = new InetSocketAddress(InetAddress.ofLiteral(address(member)), port);
      socket.socket().connect(address, DIAL_MILLIS);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  @Override
  public ChaosEtcdMember member(
      String name, List<String> command, Map<String, String> environment, Path log)
      throws IOException {
    var binds = MemberImage.binds(Path.of(command.getFirst()), directory);
    var container =
        new MemberContainer(name, () -> container(name, command, environment, log, binds));
    containers.put(name, container);
    return container;
  }

  private GenericContainer<?> container(
      String name,
      List<String> command,
      Map<String, String> environment,
      Path log,
      List<Bind> binds) {
    return new GenericContainer<>(image)
        .withImagePullPolicy(_ -> false)
        .withNetwork(bridge)
        .withEnv(inheritedEnvironment())
        .withEnv(environment)
        .withCommand(command.toArray(String[]::new))
        .withStartupCheckStrategy(new AlwaysStartedStrategy())
        .withCreateContainerCmdModifier(request -> {
          Objects.requireNonNull(request.getHostConfig())
              .withBinds(binds)
              // Native libraries in jars are extracted to /tmp.
              .withTmpFs(Map.of("/tmp", "exec,mode=1777"));
          request
              .withHostName(name)
              .withIpv4Address(address(name))
              // Use an init process, because PID 1 of a container cannot kill itself.
              .withEntrypoint("docker-init", "--", "/bin/sh", "-c", START_SCRIPT, log.toString());
        });
  }

  private static Map<String, String> inheritedEnvironment() {
    return System.getenv().entrySet().stream()
        .filter(setting -> setting.getKey().startsWith(ENV_PREFIX))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Treats every container as started, even if the member exits immediately. */
  private static final class AlwaysStartedStrategy extends StartupCheckStrategy {
    @Override
    public StartupStatus checkStartupState(DockerClient docker, String id) {
      return StartupStatus.SUCCESSFUL;
    }
  }

  @Override
  public void close() {
    containers.values().forEach(MemberContainer::kill);
    peers.close();
    clients.close();
    bridge.close();
  }
}
