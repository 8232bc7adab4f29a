package kontiki.orchestrator.apiserver;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import kontiki.orchestrator.apiserver.storage.EtcdStorage;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.GrpcChannels;
import kontiki.pki.transport.TlsIdentity;

/** Runs a real etcd on loopback with test certificates. */
public final class EtcdProcess implements AutoCloseable {
  private static final AtomicInteger NEXT_PORT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(1_000));

  private final Process process;
  private final URI endpoint;

  private EtcdProcess(Process process, URI endpoint) {
    this.process = process;
    this.endpoint = endpoint;
  }

  /** Returns the path of etcd if it is installed. */
  public static Optional<Path> installed() {
    return Stream.of(System.getenv("PATH").split(":"))
        .map(directory -> Path.of(directory, "etcd"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  public static EtcdProcess start(Path etcd, Path data, PkiDirectory pki) throws IOException {
    int port = freePort();
    String client = "https://127.0.0.1:" + port;
    String peer = "http://127.0.0.1:" + freePort();
    Process process =
        new ProcessBuilder(
                etcd.toString(),
                "--name=m1",
                "--data-dir=" + data,
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=m1=" + peer,
                "--client-cert-auth",
                "--trusted-ca-file=" + pki.caCertificate(CertificateSet.STORE_CLIENT),
                "--cert-file=" + pki.certificate(CertificateSet.STORE_CLIENT, "m1"),
                "--key-file=" + pki.key(CertificateSet.STORE_CLIENT, "m1"))
            .redirectErrorStream(true)
            .redirectOutput(data.resolveSibling("etcd.log").toFile())
            .start();
    return new EtcdProcess(process, URI.create(client));
  }

  /** Creates test certificates for a datastore, an API server and the node kn1. */
  public static PkiDirectory createPki(Path directory) {
    ClusterPlan plan =
        ClusterPlan.of(
            List.of(new ClusterPlan.Member("m1", List.of("127.0.0.1", "localhost"))),
            List.of(new ClusterPlan.NodePlan("kn1", List.of("127.0.0.1"))),
            List.of("127.0.0.1"));
    return PkiDirectory.create(directory.resolve("pki"), plan, InstantSource.system());
  }

  /** Connects to this etcd with the API server's certificate. */
  public EtcdStorage connect(PkiDirectory pki) {
    return connect(endpoints(), pki);
  }

  /** Connects with the API server's certificate to any datastore that uses these certificates. */
  public static EtcdStorage connect(List<URI> endpoints, PkiDirectory pki) {
    TlsIdentity identity =
        TlsIdentity.load(
            pki.certificate(CertificateSet.STORE_CLIENT, "apiserver"),
            pki.key(CertificateSet.STORE_CLIENT, "apiserver"),
            pki.caCertificate(CertificateSet.STORE_CLIENT));
    return new EtcdStorage(GrpcChannels.open(endpoints, identity), endpoints, identity);
  }

  /**
   * Picks ports round-robin from a range that neither outgoing connections nor other modules' tests
   * use.
   */
  private static int freePort() throws IOException {
    while (true) {
      int port = 11_000 + NEXT_PORT.getAndIncrement() % 1_000;
      try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return port;
      } catch (BindException taken) {
        continue;
      }
    }
  }

  public List<URI> endpoints() {
    return List.of(endpoint);
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(5, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
