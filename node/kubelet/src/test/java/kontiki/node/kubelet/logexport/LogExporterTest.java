package kontiki.node.kubelet.logexport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import kontiki.node.kubelet.FakeNode;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.node.kubelet.runtime.PodPaths;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Export in a running kubelet. */
class LogExporterTest {
  @Test
  void secretTurnsExportOnWithoutARestart(@TempDir Path directory) throws Exception {
    try (TestReceiver receiver = new TestReceiver();
        FakeNode node = FakeNode.start(directory)) {
      KubeletUnderTest kubelet = node.kubelet();
      Pod pod = node.ready("web", FakeNode.container().build());
      PodPaths paths = new PodPaths(kubelet.config().rootDir(), kubelet.config().logDir());
      Files.writeString(
          paths.logs(pod.getMetadata()).resolve(PodPaths.logFile("c", 0)),
          "2026-01-01T00:00:00Z stdout F hello\n");
      assertThat(kubelet.text("/metrics")).doesNotContain("kontiki_log_export_");

      SecretBuilder secret =
          new SecretBuilder().withNewMetadata().withName("kontiki-log-export").endMetadata();
      Base64.Encoder base64 = Base64.getEncoder();
      receiver
          .secret("otlp")
          .forEach(
              (key, text) -> secret.addToData(key, base64.encodeToString(text.getBytes(UTF_8))));
      kubelet.client().resource(Secret.class).inNamespace("kube-system").create(secret.build());
      KubeletUnderTest.await(
          () -> "the line was not sent",
          () -> kubelet.text("/metrics").contains("kontiki_log_export_sent_lines_total 1"));
      assertThat(receiver.messages).containsExactly("hello");

      kubelet.restart();
      assertThat(kubelet.config().rootDir().resolve("log-export-positions"))
          .content()
          .contains(pod.getMetadata().getUid() + "/c/0 0 36 0 36");
    }
  }
}
