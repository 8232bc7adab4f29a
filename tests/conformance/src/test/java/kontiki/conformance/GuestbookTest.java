package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Conformance test with a three-tier application whose tiers find each other through DNS. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class GuestbookTest {
  private static final String SCRIPTS =
      """
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: scripts}
      data:
        write: |
          #!/bin/sh
          printf 'Content-Type: text/plain\\n\\n'
          echo "$QUERY_STRING" >/tmp/entry
        entry: |
          #!/bin/sh
          printf 'Content-Type: text/plain\\n\\n'
          cat /tmp/entry
        read: |
          #!/bin/sh
          printf 'Content-Type: text/plain\\n\\n'
          exec timeout 5 wget -qO- http://leader/cgi-bin/entry
        book: |
          #!/bin/sh
          printf 'Content-Type: text/plain\\n\\n'
          case "$QUERY_STRING" in
            ?*) exec timeout 5 wget -qO- "http://leader/cgi-bin/write?$QUERY_STRING" ;;
            *) exec timeout 5 wget -qO- http://follower/cgi-bin/read ;;
          esac
      """;

  private static final String TIER =
      """
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: %1$s}
      spec: {selector: {app: %1$s}, ports: [{port: 80, targetPort: 8080}]}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: %1$s}
      spec:
        replicas: %2$d
        selector: {matchLabels: {app: %1$s}}
        template:
          metadata: {labels: {app: %1$s, part: guestbook}}
          spec:
            terminationGracePeriodSeconds: 1
            containers:
            - name: main
              image: kontiki/kubia
              imagePullPolicy: IfNotPresent
              command: [httpd, -f, -p, '8080', -h, /www]
              volumeMounts: [{name: scripts, mountPath: /www/cgi-bin}]
            volumes: [{name: scripts, configMap: {name: scripts, defaultMode: 0755}}]
      """;

  @Test
  @DisplayName("Kubectl client Guestbook application should create and stop a working application")
  void storesEntry(TestNamespace space, @TempDir Path directory) throws IOException {
    Path application = directory.resolve("guestbook.yaml");
    var _ =
        Files.writeString(
            application,
            SCRIPTS
                + TIER.formatted("leader", 1)
                + TIER.formatted("follower", 2)
                + TIER.formatted("frontend", 3));
    assertThat(space.kubectl("create", "-f", application.toString())).contains("frontend created");
    NetworkTestPods.client(space);
    String book = "timeout 5 wget -qO- http://frontend/cgi-bin/book";
    assertThat(
            space.shell(
                NetworkTestPods.CLIENT,
                "timeout 120 sh -c 'until %1$s?hello && %1$s | grep hello; do sleep 1; done'"
                    .formatted(book)))
        .contains("hello");
    assertThat(space.kubectl("delete", "-f", application.toString())).contains("deleted");
    WorkloadFixtures.awaitNone(space, Pod.class, "part=guestbook");
  }
}
