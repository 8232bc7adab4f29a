package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import kontiki.orchestrator.apiserver.KubectlRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs invalid commands with a real kubectl and expects the same errors as from Kubernetes. */
@ExtendWith(ApiServerExtension.class)
class KubectlErrorMessagesTest {
  @Test
  void kubectlErrorsMatchKubernetes(ApiFixture api) throws Exception {
    KubectlRunner kubectl = api.kubectl();
    String script;
    try (InputStream file = KubectlErrorMessagesTest.class.getResourceAsStream("mistakes.txt")) {
      script = new String(file.readAllBytes(), StandardCharsets.UTF_8);
    }
    StringBuilder message = new StringBuilder(script.substring(0, script.indexOf("$ ")));
    for (String session : script.substring(message.length() + 2).split("\n\n\\$ ")) {
      int file = session.indexOf('\n') + 1;
      int end = session.indexOf("---\n");
      String input = session.substring(file, end);
      String[] command = session.substring(0, file - 1).split(" ");
      String output = kubectl.runWithInput(input, command).output();
      message
          .append("$ ")
          .append(session, 0, end + 4)
          .append(plain(output, kubectl))
          .append("\n\n");
    }
    assertThat(message.toString().strip()).isEqualTo(script.strip());
  }

  private static String plain(String output, KubectlRunner kubectl) {
    return output
        .replace(kubectl.namespace(), "NAMESPACE")
        .lines()
        .map(String::stripTrailing)
        .collect(Collectors.joining("\n"))
        .strip();
  }
}
