package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for variable expansion in commands, environment variables and subpaths. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class VariableExpansionTest {
  private static final String BY_ANNOTATION =
      """
      metadata: {name: main, annotations: {%s: mypath}}
      spec:
        terminationGracePeriodSeconds: 1
        containers:
        - name: main
          image: kontiki/kubia
          env:
          - {name: POD_NAME, value: foo}
          - {name: ANNOTATION, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['mysubpath']"}}}
          volumeMounts:
          - {name: dir, mountPath: /part, subPathExpr: $(ANNOTATION)/$(POD_NAME)}
          - {name: dir, mountPath: /whole}
        volumes: [{name: dir, emptyDir: {}}]
      """;

  @Test
  @DisplayName("Variable Expansion should allow composing env vars into new env vars")
  void composesVariables(TestNamespace space) {
    assertThat(run(space, "[env]", "[]"))
        .contains("FOO=foo-value\n", "FOOBAR=foo-value;;bar-value\n");
  }

  @Test
  @DisplayName("Variable Expansion should allow substituting values in a container's command")
  void expandsInCommand(TestNamespace space) {
    assertThat(run(space, "[sh, -c, 'FOO=wrong; echo \"$(FOO)\"']", "[]")).isEqualTo("foo-value\n");
  }

  @Test
  @DisplayName("Variable Expansion should allow substituting values in a container's args")
  void expandsInArguments(TestNamespace space) {
    assertThat(run(space, "[sh, -c]", "['FOO=wrong; echo \"$(FOO)\"']")).isEqualTo("foo-value\n");
  }

  @Test
  @DisplayName("Variable Expansion should allow substituting values in a volume subpath")
  void expandsInSubPath(TestNamespace space) {
    space.oneShotPod("main", subPath("foo", "command: [ls, /whole]"));
    assertThat(space.output("main")).isEqualTo("foo\n");
  }

  @Test
  @DisplayName(
      "Variable Expansion should fail substituting values in a volume subpath with backticks")
  void rejectsSubPathWithBackticks(TestNamespace space) {
    space.pod("main", subPath("'..'", ""));
    awaitRejection(space);
  }

  @Test
  @DisplayName(
      "Variable Expansion should fail substituting values in a volume subpath with absolute path")
  void rejectsAbsoluteSubPath(TestNamespace space) {
    space.pod("main", subPath("/tmp", ""));
    awaitRejection(space);
  }

  @Test
  @DisplayName("Variable Expansion should succeed in writing subpaths in container")
  void writesThroughSubPath(TestNamespace space) {
    space.create(Pod.class, BY_ANNOTATION.formatted("mysubpath"));
    space.awaitReady("main");
    String found =
        space.shell("main", "echo written > /whole/mypath/foo/test.log; cat /part/test.log");
    assertThat(found).isEqualTo("written\n");
    space.merge(
        Pod.class, "main", "{\"metadata\": {\"annotations\": {\"mysubpath\": \"mynewpath\"}}}");
    assertThat(space.shell("main", "cat /part/test.log")).isEqualTo("written\n");
    space.delete(Pod.class, "main");
  }

  @Test
  @DisplayName(
      "Variable Expansion should verify that a failing subpath expansion can be modified during the"
          + " lifecycle of a container")
  void startsAfterSubPathIsFixed(TestNamespace space) {
    space.create(Pod.class, BY_ANNOTATION.formatted("notmysubpath"));
    awaitRejection(space);
    space.merge(
        Pod.class, "main", "{\"metadata\": {\"annotations\": {\"mysubpath\": \"mypath\"}}}");
    space.awaitReady("main");
    assertThat(space.shell("main", "ls /whole/mypath")).isEqualTo("foo\n");
    space.delete(Pod.class, "main");
  }

  private static void awaitRejection(TestNamespace space) {
    space.await(
        Pod.class,
        "main",
        "was rejected",
        pod -> TestNamespace.isWaitingWithReason(pod, "CreateContainerConfigError"));
  }

  private static String subPath(String name, String command) {
    return """
    containers:
    - name: main
      image: kontiki/kubia
      env: [{name: POD_NAME, value: %s}]
      volumeMounts:
      - {name: dir, mountPath: /part, subPathExpr: $(POD_NAME)}
      - {name: dir, mountPath: /whole}
      %s
    volumes: [{name: dir, emptyDir: {}}]
    """
        .formatted(name, command);
  }

  private static String run(TestNamespace space, String command, String arguments) {
    return space.run(
        """
        containers:
        - name: main
          image: kontiki/kubia
          command: %s
          args: %s
          env:
          - {name: FOO, value: foo-value}
          - {name: BAR, value: bar-value}
          - {name: FOOBAR, value: $(FOO);;$(BAR)}
        """
            .formatted(command, arguments));
  }
}
