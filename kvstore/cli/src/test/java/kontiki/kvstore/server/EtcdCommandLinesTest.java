package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import kontiki.kvstore.cli.KvCommand;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/**
 * Tests that common etcd command lines start this store, and that the real etcdctl connects with
 * the same flags it would use for etcd.
 */
class EtcdCommandLinesTest {
  private static final int PORTS = 9;

  @TempDir Path directory;

  private final List<EtcdServer> servers = new ArrayList<>();
  private List<Integer> ports = List.of();

  /** $1 to $9 are free ports, $DIR is a directory, and $PKI is the certificate directory. */
  private enum Scenario {
    /** The quick start from etcd's documentation, on other ports. */
    ALONE(
        "--endpoints http://localhost:$1",
        "--data-dir $DIR/default.etcd --listen-client-urls http://localhost:$1"
            + " --advertise-client-urls http://localhost:$1 --listen-peer-urls http://localhost:$2"
            + " --initial-advertise-peer-urls http://localhost:$2"
            + " --initial-cluster default=http://localhost:$2"),

    /**
     * The Procfile from etcd's repository, which its documentation uses to start a local cluster.
     */
    PROCFILE(
        "--endpoints http://127.0.0.1:$1,http://127.0.0.1:$2,http://127.0.0.1:$3",
        procfile(1),
        procfile(2),
        procfile(3)),

    /** The static pod that kubeadm writes. */
    KUBEADM(
        "--endpoints https://127.0.0.1:$1 --cacert $PKI/store-client/ca.crt"
            + " --cert $PKI/store-client/kv.crt --key $PKI/store-client/kv.key",
        "--advertise-client-urls=https://127.0.0.1:$1 --cert-file=$PKI/store-client/m1.crt"
            + " --client-cert-auth=true --data-dir=$DIR/etcd"
            + " --experimental-initial-corrupt-check=true"
            + " --experimental-watch-progress-notify-interval=5s"
            + " --initial-advertise-peer-urls=https://127.0.0.1:$2"
            + " --initial-cluster=m1=https://127.0.0.1:$2 --key-file=$PKI/store-client/m1.key"
            + " --listen-client-urls=https://127.0.0.1:$1,https://localhost:$4"
            + " --listen-metrics-urls=http://127.0.0.1:$3"
            + " --listen-peer-urls=https://127.0.0.1:$2 --name=m1"
            + " --peer-cert-file=$PKI/store-peer/m1.crt --peer-client-cert-auth=true"
            + " --peer-key-file=$PKI/store-peer/m1.key"
            + " --peer-trusted-ca-file=$PKI/store-peer/ca.crt --snapshot-count=10000"
            + " --trusted-ca-file=$PKI/store-client/ca.crt"),

    /** TLS with automatically generated certificates. */
    AUTO_TLS(
        "--endpoints https://127.0.0.1:$1 --insecure-transport=false --insecure-skip-tls-verify",
        "--name a --data-dir $DIR/a --auto-tls --peer-auto-tls --strict-reconfig-check=false"
            + " --listen-client-urls https://127.0.0.1:$1"
            + " --advertise-client-urls https://127.0.0.1:$1"
            + " --listen-peer-urls https://127.0.0.1:$2"
            + " --initial-advertise-peer-urls https://127.0.0.1:$2"
            + " --initial-cluster a=https://127.0.0.1:$2,b=https://127.0.0.1:$4",
        "--name b --data-dir $DIR/b --auto-tls --peer-auto-tls"
            + " --listen-client-urls https://127.0.0.1:$3"
            + " --advertise-client-urls https://127.0.0.1:$3"
            + " --listen-peer-urls https://127.0.0.1:$4"
            + " --initial-advertise-peer-urls https://127.0.0.1:$4"
            + " --initial-cluster a=https://127.0.0.1:$2,b=https://127.0.0.1:$4"),

    /** A server certificate only, without client certificate authentication. */
    SERVER_CERTIFICATE(
        "--endpoints https://127.0.0.1:$1 --cacert $PKI/store-client/ca.crt",
        "--name m1 --data-dir $DIR/m1 --cert-file $PKI/store-client/m1.crt"
            + " --key-file $PKI/store-client/m1.key --listen-client-urls https://127.0.0.1:$1"
            + " --advertise-client-urls https://127.0.0.1:$1"
            + " --listen-peer-urls http://127.0.0.1:$2"),

    SOCKET(
        "--endpoints unix://$DIR/etcd.sock",
        "--data-dir $DIR/d --listen-client-urls unix://$DIR/etcd.sock"
            + " --advertise-client-urls unix://$DIR/etcd.sock"
            + " --listen-peer-urls http://127.0.0.1:$2"),

    /** One port for local clients and one for remote clients. */
    SEVERAL_PEER_PORTS(
        "--endpoints http://127.0.0.1:$1",
        "--name a --data-dir $DIR/a --listen-client-urls http://127.0.0.1:$1"
            + " --listen-peer-urls http://127.0.0.1:$3,http://127.0.0.1:$4"
            + " --initial-advertise-peer-urls http://127.0.0.1:$4"
            + " --initial-cluster a=http://127.0.0.1:$4,b=http://127.0.0.1:$5",
        "--name b --data-dir $DIR/b --listen-client-urls http://127.0.0.1:$2"
            + " --listen-peer-urls http://127.0.0.1:$5"
            + " --initial-advertise-peer-urls http://127.0.0.1:$5"
            + " --initial-cluster a=http://127.0.0.1:$4,b=http://127.0.0.1:$5"),

    /** Scripts may append flags that are already present; the last value wins. */
    TWICE(
        "--endpoints http://127.0.0.1:$2",
        "--name x --data-dir $DIR/x --listen-client-urls http://127.0.0.1:$1"
            + " --listen-peer-urls http://127.0.0.1:$3 --name y"
            + " --listen-client-urls=http://127.0.0.1:$2");

    private final String client;
    private final List<String> members;

    Scenario(String client, String... members) {
      this.client = client;
      this.members = List.of(members);
    }
  }

  private static String procfile(int member) {
    return "--name infra%1$d --data-dir $DIR/infra%1$d --listen-client-urls http://127.0.0.1:$%1$d"
            .formatted(member)
        + " --advertise-client-urls http://127.0.0.1:$%d".formatted(member)
        + " --listen-peer-urls http://127.0.0.1:$%d".formatted(member + 3)
        + " --initial-advertise-peer-urls http://127.0.0.1:$%d".formatted(member + 3)
        + " --initial-cluster-token etcd-cluster-1 --initial-cluster infra1=http://127.0.0.1:$4,"
        + "infra2=http://127.0.0.1:$5,infra3=http://127.0.0.1:$6 --initial-cluster-state new"
        + " --enable-pprof --logger=zap --log-outputs=stderr";
  }

  @BeforeEach
  void choosePorts() throws IOException {
    ports = TestPortAllocator.take(PORTS);
  }

  @AfterEach
  void close() {
    servers.forEach(EtcdServer::close);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void startsWithEtcdCommandLine(Scenario line) throws IOException, InterruptedException {
    Assumptions.assumeTrue(Etcdctl.isInstalled(), "etcdctl is not installed (etcd-client)");
    certificates();
    for (String member : line.members) {
      servers.add(start(splitArguments(member)));
    }
    for (EtcdServer server : servers) {
      assertThat(server.awaitReady(Duration.ofSeconds(60))).isTrue();
    }
    assertThat(etcdctl(line, "put", "key", "value")).isEqualTo("OK");
    assertThat(etcdctl(line, "get", "key")).isEqualTo("key\nvalue");
    assertThat(etcdctl(line, "member", "list").lines()).hasSize(line.members.size());
    if (line == Scenario.KUBEADM) {
      assertThat(run("--endpoints https://127.0.0.1:$1 --cacert $PKI/store-client/ca.crt get key"))
          .as("without a certificate")
          .doesNotContain("value");
      assertThat(httpGet("http://127.0.0.1:$3/health?serializable=true")).contains("\"true\"");
      assertThat(httpGet("http://127.0.0.1:$3/metrics")).contains("etcd_server_has_leader 1");
      assertThat(httpGet("http://127.0.0.1:$3/v3/kv/range")).contains("404");
    }
  }

  @Test
  void kvClientConnectsWithoutCertificate() throws InterruptedException {
    EtcdServer server =
        start(
            splitArguments(
                "--data-dir $DIR/x --listen-client-urls http://127.0.0.1:$1"
                    + " --listen-peer-urls http://127.0.0.1:$2"));
    servers.add(server);
    assertThat(server.awaitReady(Duration.ofSeconds(60))).isTrue();
    assertThat(kv("put key value")).isEqualTo("OK");
    assertThat(kv("get key")).isEqualTo("key\nvalue");
    assertThat(kv("lease grant 60")).contains("granted with TTL(60s)");
    assertThat(kv("snapshot save $DIR/x.db")).contains("Snapshot saved");
  }

  private String kv(String line) {
    String[] arguments = splitArguments(line + " --endpoints 127.0.0.1:$1 --data-dir $DIR/none");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    KvCommand command = new KvCommand(InputStream.nullInputStream(), out);
    var _ = new CommandLine(command.spec(arguments)).execute(arguments);
    return out.toString(StandardCharsets.UTF_8).strip();
  }

  @Test
  void listensOnLocalhostAtEtcdPortsByDefault() {
    EtcdConfig config = config();
    assertThat(config.name()).isEqualTo("default");
    assertThat(config.storage().dataDirectory()).isEqualTo(Path.of("default.etcd"));
    assertThat(config.clients().listen()).containsExactly("http://localhost:2379");
    assertThat(config.peers().listen()).isEqualTo("http://localhost:2380");
    assertThat(config.clients().tls()).isNull();
  }

  @Test
  void servesTlsWhenGivenCertificatesWithoutUrls() {
    EtcdConfig config =
        config(
            "--cert-file=c",
            "--key-file=k",
            "--peer-cert-file=c",
            "--peer-key-file=k",
            "--peer-trusted-ca-file=t");
    assertThat(config.clients().listen()).containsExactly("https://localhost:2379");
    assertThat(config.peers().listen()).isEqualTo("https://localhost:2380");
  }

  private void certificates() {
    ClusterPlan.Member member = new ClusterPlan.Member("m1", List.of("127.0.0.1", "localhost"));
    PkiDirectory.create(
        directory.resolve("pki"),
        ClusterPlan.of(List.of(member), List.of(), List.of()),
        InstantSource.system());
  }

  private static EtcdConfig config(String... arguments) {
    EtcdCommand command = new EtcdCommand();
    new CommandLine(command).parseArgs(arguments);
    return command.config();
  }

  private static EtcdServer start(String... arguments) {
    return EtcdServer.start(
        config(arguments), InstantSource.system(), failure -> failure.printStackTrace());
  }

  private String[] splitArguments(String line) {
    return Arrays.stream(line.split(" ")).map(this::substitute).toArray(String[]::new);
  }

  private String substitute(String word) {
    String filled =
        word.replace("$DIR", directory.toString())
            .replace("$PKI", directory.resolve("pki").toString());
    return IntStream.rangeClosed(1, PORTS)
        .boxed()
        .reduce(
            filled,
            (text, port) -> text.replace("$" + port, String.valueOf(ports.get(port - 1))),
            (a, b) -> b);
  }

  private String etcdctl(Scenario line, String... arguments)
      throws IOException, InterruptedException {
    return run(line.client + " " + String.join(" ", arguments));
  }

  private String run(String flags) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("/usr/bin/etcdctl"));
    command.addAll(List.of(splitArguments(flags)));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("ETCDCTL_API", "3");
    Process process = builder.start();
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return out.strip();
  }

  private String httpGet(String url) throws IOException, InterruptedException {
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client
          .send(
              HttpRequest.newBuilder(URI.create(substitute(url))).build(),
              HttpResponse.BodyHandlers.ofString())
          .body();
    }
  }
}
