package kontiki.integration.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import kontiki.chaos.fault.PeerProxyNetwork;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.SelfSignedCertificates;

/** A process of nginx or Traefik on loopback. It serves one scenario at a time. */
abstract class OriginalProxy implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  final Path directory;
  final int plainPort;
  final int securePort;
  final ProxyClient client;
  private Process process;

  OriginalProxy(Path directory) throws IOException {
    this.directory = directory;
    plainPort = PeerProxyNetwork.freePort();
    securePort = PeerProxyNetwork.freePort();
    client = new ProxyClient(plainPort, securePort);
    var pair =
        SelfSignedCertificates.generate(CertificateSet.API_SERVER, List.of("a"), Instant.now());
    Files.writeString(directory.resolve("tls.crt"), pair.certificates());
    Files.writeString(directory.resolve("tls.key"), pair.key());
  }

  /** Returns once the proxy serves this scenario, and no other. */
  abstract void serve(IngressScenario scenario) throws IOException;

  final void restart(ProcessBuilder command) throws IOException {
    stop();
    process =
        command
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
  }

  /** Waits for a response on both ports. */
  final void awaitResponse(String host, Predicate<ProxyClient.Response> isExpected) {
    for (boolean isHttp2 : List.of(false, true)) {
      var probe = new ProxyClient.Request(isHttp2, "GET", "/", Map.of("host", host), 0, false);
      await()
          .atMost(TIMEOUT)
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(10))
          .failFast(() ->
              assertThat(process.isAlive()).as(Files.readString(directory.resolve("log"))).isTrue())
          .ignoreExceptionsInstanceOf(ConnectException.class)
          .until(() -> isExpected.test(client.send(probe)));
    }
  }

  private void stop() {
    client.disconnect();
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  @Override
  public void close() throws IOException {
    stop();
  }
}
