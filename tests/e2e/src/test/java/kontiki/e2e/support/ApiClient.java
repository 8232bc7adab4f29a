package kontiki.e2e.support;

import static kontiki.e2e.fixture.LocalCommands.concat;
import static kontiki.e2e.fixture.LocalCommands.words;

import java.util.List;
import kontiki.e2e.fixture.Host;
import kontiki.e2e.fixture.Result;

/** Runs kubectl against the default cluster of a host, with no kubeconfig. */
public record ApiClient(Host host, List<String> credentialFlags) {
  public static final String SERVER = "https://127.0.0.1:6443";
  public static final String CA = Host.DATA_DIR + "/pki/apiserver/ca.crt";

  public static ApiClient withCertificate(KeyPairFiles files) {
    return new ApiClient(
        files.host(),
        List.of("--client-certificate", files.certificate(), "--client-key", files.key()));
  }

  public static ApiClient withToken(Host host, String token) {
    return new ApiClient(host, List.of("--token", token));
  }

  public Result kubectl(String line) {
    List<String> server =
        List.of("--kubeconfig=/dev/null", "--server=" + SERVER, "--certificate-authority=" + CA);
    return host.run(
        concat(concat(host.kubectlCommand(), server), concat(credentialFlags, words(line))));
  }
}
