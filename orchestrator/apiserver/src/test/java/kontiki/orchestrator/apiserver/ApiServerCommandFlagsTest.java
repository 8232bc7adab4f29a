package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.apiserver.audit.AuditConfiguration;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.authentication.ClaimMapping.Claim;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ApiServerCommandFlagsTest {
  @TempDir Path directory;
  private String file = "";

  @BeforeEach
  void createFile() throws Exception {
    file = Files.writeString(directory.resolve("file"), "content").toString();
  }

  private ApiServerConfiguration parse(String... more) {
    List<String> all = new ArrayList<>(List.of("--etcd-servers", "https://127.0.0.1:2379"));
    for (String flag :
        List.of(
            "--etcd-cafile",
            "--etcd-certfile",
            "--etcd-keyfile",
            "--tls-cert-file",
            "--tls-private-key-file",
            "--client-ca-file",
            "--service-account-key-file")) {
      all.addAll(List.of(flag, file));
    }
    all.addAll(List.of(more));
    ApiServerCommand command = new ApiServerCommand();
    new CommandLine(command).parseArgs(all.toArray(String[]::new));
    return command.configuration();
  }

  @Test
  void defaultsMatchKubernetes() {
    assertThat(parse().accessControl().access()).isEqualTo(TestApiServer.DEFAULT_ACCESS);
  }

  @Test
  void parsesAuthenticationFlags() {
    AuthenticationSettings settings =
        parse(
                "--anonymous-auth=false",
                "--enable-bootstrap-token-auth",
                "--oidc-issuer-url=https://id.example.com",
                "--oidc-client-id=kubernetes",
                "--oidc-groups-claim=groups",
                "--oidc-required-claim=a=b",
                "--oidc-required-claim=c=d",
                "--requestheader-client-ca-file=" + file,
                "--requestheader-allowed-names=front-proxy-client,aggregator")
            .accessControl()
            .access()
            .authentication();
    assertThat(settings.anonymous().enabled()).isFalse();
    assertThat(settings.bootstrapTokens()).isTrue();
    assertThat(settings.proxy().trust().allowedNames())
        .containsExactly("front-proxy-client", "aggregator");
    assertThat(settings.issuers().initial().getFirst().issuer().rules().mappings().username())
        .isEqualTo(new Claim("sub", "https://id.example.com#"));
    assertThat(settings.issuers().initial().getFirst().issuer().rules().required()).hasSize(2);
  }

  @Test
  void parsesAuditFlags() {
    AuditConfiguration.File audit =
        parse(
                "--audit-policy-file=" + file,
                "--audit-log-path=/var/log/audit.log",
                "--audit-log-maxage=30",
                "--audit-log-maxbackup=10",
                "--audit-log-maxsize=200",
                "--audit-log-format=json")
            .accessControl()
            .access()
            .audit()
            .log();
    assertThat(audit.maxBytes()).isEqualTo(200L << 20);
    assertThat(audit.maxAge()).hasDays(30);
    assertThat(audit.mode()).isSameAs(AuditConfiguration.Mode.BLOCKING);
  }

  @Test
  void advertisedAddressMatchesServiceIpFamily() {
    String both = "--service-cluster-ip-range=fd00:10:96::/112,10.96.0.0/16";
    assertThat(parse(both, "--advertise-address=fd00::5").serving().advertised())
        .isEqualTo("fd00::5");
    assertThat(parse("--advertise-address=10.0.0.5").serving().advertised()).isEqualTo("10.0.0.5");
    assertThatThrownBy(() -> parse(both, "--advertise-address=10.0.0.5"))
        .hasMessageContaining(
            "service IP family \"fd00:10:96::/112\" must match public address family \"10.0.0.5\"");
    assertThatThrownBy(() -> parse("--advertise-address=fd00::5"))
        .hasMessageContaining("must match public address family");
  }

  @Test
  void listensOnAdvertisedAddressOfThisHost() throws Exception {
    InetSocketAddress loopback = new InetSocketAddress("127.0.0.1", 6443);
    assertThat(parse().serving().listen()).containsExactly(loopback);
    assertThat(parse("--advertise-address=203.0.113.9").serving().listen())
        .containsExactly(loopback);
    assumeTrue(NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null);
    String services = "--service-cluster-ip-range=fd00:10:96::/112";
    assertThat(parse(services, "--advertise-address=::1").serving().listen())
        .containsExactly(loopback, new InetSocketAddress("::1", 6443));
    assertThat(
            parse(services, "--advertise-address=::1", "--bind-address=127.0.0.1")
                .serving()
                .listen())
        .containsExactly(loopback);
  }

  @Test
  void wildcardBindAddressAdvertisesAddressOfThisHost() throws Exception {
    String advertised = parse("--bind-address=0.0.0.0").serving().advertised();
    assertThat(advertised).isNotNull();
    assertThat(NetworkInterface.getByInetAddress(InetAddress.ofLiteral(advertised))).isNotNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --enable-admission-plugins=PodNodeSelector | PodNodeSelector is not implemented
          --disable-admission-plugins=PodSecurty | unknown admission plugin "PodSecurty"
          --enable-admission-plugins=Priority --disable-admission-plugins=Priority | both list
          --admission-control=Priority --disable-admission-plugins=PodSecurity | cannot be combined
          --runtime-config=batch/v1beta1=true | batch/v1beta1 is not served
          --runtime-config=bach/v1=false | bach/v1 is not served
          --runtime-config=batch/v1=no | must be true or false
          --runtime-config=api/all=false | the core API cannot be disabled
          --tls-min-version=1.3 | --tls-min-version
          --tls-cipher-suites=AES | --tls-cipher-suites
          --etcd-servers=http://127.0.0.1:1 | either https:// or http://
          --max-requests-inflight=-1 | must not be negative
          """)
  void refusesWhatItCannotApply(String flags, String message) {
    assertThatThrownBy(() -> parse(flags.split(" ", -1))).hasMessageContaining(message);
  }

  @Test
  void errorNamesInvalidFlag() {
    assertThatThrownBy(() -> parse("--audit-log-path=x")).hasMessageContaining("--audit-policy");
    assertThatThrownBy(() -> parse("--audit-log-format=legacy")).hasMessageContaining("legacy");
    assertThatThrownBy(() -> parse("--oidc-issuer-url=http://a", "--oidc-client-id=b"))
        .hasMessageContaining("--oidc-issuer-url");
    assertThatThrownBy(() -> parse("--secure-port=70000")).hasMessageContaining("--secure-port");
    assertThatThrownBy(() -> parse("--client-ca-file=/none")).hasMessageContaining("/none");
  }
}
