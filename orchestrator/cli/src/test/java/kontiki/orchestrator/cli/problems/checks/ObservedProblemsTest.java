package kontiki.orchestrator.cli.problems.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Covers the checks that use the facts of nodes. */
class ObservedProblemsTest {
  private static final String OTHERS =
      """
      - {kind: ConfigMap, metadata: {name: cfg, creationTimestamp: @9000, managedFields: [{manager: me, time: @100}]}}
      - {kind: Service, metadata: {name: db}, spec: {clusterIP: 10.0.0.9, ports: [{port: 5432}]}}
      """;
  private static final String POD =
      """
      - {kind: Pod, metadata: {name: web, labels: {app: web}}, spec: {nodeName: n, containers: [{name: a, %s}]}, %s
         status: {podIP: 10.1.0.2, conditions: [{type: Ready, status: 'True'}],
           containerStatuses: [{name: a, state: {running: {startedAt: @600}}}]}}
      """;
  private static final String SERVICE =
      "- {kind: Service, metadata: {name: web}, spec: {clusterIP: 10.0.0.8, selector: {app: web},"
          + " ports: [%s]}}\n";

  private static String pod(String container, String facts) {
    return POD.formatted(
        container, facts.equals("unknown") ? "" : "facts: {uid: a, " + facts + "},");
  }

  private static String causes(String yaml) {
    List<JsonObject> objects = ProblemFinderTest.objects(OTHERS + yaml);
    objects.forEach(one -> one.ensureObject("metadata").put("namespace", "s"));
    return RootCauseResolver.group(
            TrimmedSnapshot.find(
                objects, Set.of("Service"), (_, incomplete) -> fail(incomplete.reason())))
        .stream()
        .map(List::getFirst)
        .map(
            one -> one.severity().name().toLowerCase(Locale.ROOT) + " " + one.diagnosis().summary())
        .collect(Collectors.joining("\n"));
  }

  private static String listeners(String sockets) {
    return "listeners: ["
        + sockets.replaceAll("(\\S+):(\\d+)", "{protocol: TCP, address: '$1', port: $2},")
        + "]";
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          80     | *:80              |
          80     | 0.0.0.0:80        |
          80     | 10.1.0.2:80       |
          80 443 | *:80              |
          80     | *:3000            | warning .*targetPort 80, .*nothing in it listens on TCP port 80; it listens on .:3000
          80     | 127.0.0.1:80      | warning .*listens only on 127.0.0.1:80, not on its own address 10.1.0.2
          80     | :::80             | warning .*listens only on .::.:80, .*
          80 443 | *:80 127.0.0.1:443 | warning .*targetPort 443, .*
          80     | ''                | warning .*has no listening socket
          """)
  void comparesTargetPortsWithSocketsInsteadOfDeclaredPorts(
      String ports, String sockets, String expected) {
    String service = SERVICE.formatted(ports.replaceAll("\\d+", "{port: $0, targetPort: $0},"));
    assertThat(causes(service + pod("ports: [{containerPort: 9090}]", listeners(sockets))))
        .matches(expected == null ? "" : expected);
  }

  @Test
  void aPortThatIsTurnedOffMattersOnceAnIngressUsesIt() {
    String objects =
        SERVICE.formatted("{port: 80, targetPort: 80}, {port: 81, targetPort: 81}")
            + pod("image: a", listeners("*:80"))
            + "- {kind: Ingress, metadata: {name: i}, status: {loadBalancer: {ingress: [{ip:"
            + " a}]}},\n"
            + "   spec: {defaultBackend: {service: {name: web, port: {number: %d}}}}}\n";
    assertThat(causes(objects.formatted(80))).isEmpty();
    assertThat(causes(objects.formatted(81))).contains("targetPort 81,");
  }

  @Test
  void withoutConclusiveFactsOnlyDeclaredPortsAreCompared() {
    String service = SERVICE.formatted("{port: 80, targetPort: 80}");
    for (String facts : List.of("unknown", "listeners: [], inconclusive: why")) {
      assertThat(causes(service + pod("ports: [{containerPort: 80}]", facts))).isEmpty();
      assertThat(causes(service + pod("ports: [{containerPort: 81}]", facts)))
          .contains("declare only 81");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          image: a | failedLookups: [{name: dbb, attempts: 3, last: @5}] | warning Service dbb does not exist.*
          image: a | failedLookups: [{name: dbb, attempts: 2, last: @5}] |
          image: a | failedLookups: [{name: dbb, attempts: 9, last: @400}] |
          image: a | failedLookups: [{name: a.example, attempts: 3, last: @5}] | info .*DNS name a.example
          image: a | waitingConnections: [{address: 10.0.0.9, port: 3306}] | warning Service db has no port 3306.*
          image: a | waitingConnections: [{address: 192.0.2.1, port: 443}] | info .*192.0.2.1:443 get no response
          args: ['tcp://db:3306'] | failedConnections: 5 | warning Service db has no port 3306.*
          args: ['tcp://db:3306'] | failedConnections: 1 |
          args: ['tcp://db:5432', 'tcp://optional:80'] | failedConnections: 50 |
          args: ['redis://localhost:6379'] | failedConnections: 5, listeners: [] | info .*localhost:6379.*
          args: ['redis://localhost:6379'] | failedConnections: 5, listeners: [{protocol: TCP, address: '*', port: 6379}] |
          envFrom: [{configMapRef: {name: cfg}}] | unknown | info ConfigMap cfg changed .*probably has the old.*
          envFrom: [{configMapRef: {name: cfg}}] | containers: [{name: a, outdatedSources: []}] |
          image: a | containers: [{name: a, outdatedSources: [{kind: Secret, name: s}]}] | info Secret s changed .*still has.*
          resources: {limits: {cpu: 10m}} | containers: [{name: a, throttledSeconds: 540}] | info .*limit of 10m for 90%.*
          resources: {limits: {cpu: 10m}} | containers: [{name: a, throttledSeconds: 60}] |
          image: a | containers: [{name: a, memoryPressurePercent: 40}] | info .*waited for memory for 40%.*
          image: a | containers: [{name: a, ioPressurePercent: 40}] | info .*waited for a disk.*
          """)
  void reportsWhatAReadyPodFailsToDo(String container, String facts, String expected) {
    assertThat(causes(pod(container, facts))).matches(expected == null ? "" : expected);
  }

  @ParameterizedTest
  @CsvSource({"9000, 599, true", "9000, 600, true", "9000, 601, false", "600, 600, false"})
  void aChangeSinceTheSecondOfTheStartIsAReasonToAskTheNode(
      int createdAgo, int changedAgo, boolean expected) {
    String objects =
        pod("envFrom: [{secretRef: {name: s}}]", "unknown")
            + "- {kind: Secret, metadata: {name: s, creationTimestamp: @%d, managedFields: [{time: @%d}]}}"
                .formatted(createdAgo, changedAgo);
    var finder =
        new ProblemFinder(
            new ClusterSnapshot(
                ProblemFinderTest.NOW,
                ProblemFinderTest.objects(objects),
                List.of(),
                Set.of(),
                ""));
    var _ = finder.find((_, incomplete) -> fail(incomplete.reason()));
    assertThat(finder.needs().facts())
        .extracting(Needs.Facts::hasSymptom)
        .containsExactly(expected);
  }

  @Test
  void aWaitingConnectionLeadsToThePolicyThatBlocksIt() {
    String objects =
        pod("image: a", "waitingConnections: [{address: 10.0.0.7, port: 80}]")
            + """
            - {kind: Service, metadata: {name: api}, spec: {clusterIP: 10.0.0.7, selector: {app: api}, ports: [{port: 80, targetPort: http}]}}
            - {kind: Pod, metadata: {name: api, labels: {app: api}}, spec: {containers: [{ports: [{name: http, containerPort: 8080}]}]},
               status: {conditions: [{type: Ready, status: 'True'}]}}
            - {kind: NetworkPolicy, metadata: {name: p}, spec: {podSelector: {matchLabels: {app: api}}, policyTypes: [Ingress],
               ingress: [{from: [{podSelector: {matchLabels: {app: api}}}]}, {from: [{podSelector: {}}], ports: [{port: %s}]}]}}
            """;
    assertThat(causes(objects.formatted("80")))
        .matches("warning NetworkPolicy p blocks ingress from pod/web .*");
    assertThat(causes(objects.formatted("http"))).matches("info .*get no response");
  }

  @Test
  void aStackTraceIsShownWithItsError() {
    List<String> log =
        List.of(
            "starting",
            "TypeError: x is undefined",
            "    at a",
            "    at b",
            "    at c",
            "",
            "Node.js v18");
    assertThat(LogDiagnoser.excerpt(log, 4))
        .containsExactly("TypeError: x is undefined", "    at c", "", "Node.js v18");
    assertThat(LogDiagnoser.excerpt(List.of("error: retrying", "a", "b", "c"), 2))
        .containsExactly("b", "c");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          connect ECONNREFUSED 127.0.0.1:6379 | image: a | info .*keeps logging an error; it connects to localhost.*
          127.0.0.1:80: request timed out | image: a |
          system:serviceaccount:s:default cannot list resource pods in API group "" at the cluster scope | image: a | info .*list.*pods.*
          password authentication failed | envFrom: [{secretRef: {name: db}}], args: ['tcp://db:5432'] | info .*credentials.*Secret db
          password authentication failed | envFrom: [{secretRef: {name: db}}] |
          open /a: no such file | image: a |
          """)
  void explainsARepeatedErrorOnlyIfThePodIsTheClient(
      String line, String container, String expected) {
    String facts = listeners("*:80") + ", containers: [{name: a, repeatedError: '" + line + "'}]";
    assertThat(causes(pod(container, facts))).matches(expected == null ? "" : expected);
  }

  @Test
  void podThatListensOnNoPortIsAClient() {
    String facts =
        "listeners: [], containers: [{name: a, repeatedError: 'AUTH failed: WRONGPASS'}]";
    assertThat(causes(pod("envFrom: [{secretRef: {name: db}}]", facts))).contains("Secret db");
  }

  @Test
  void findsOnlyAnErrorThatIsRepeatedAndRecent() {
    List<String> errors = List.of("1 error: a", "2 error: a", "30 error: a");
    assertThat(LogDiagnoser.repeatedError(errors)).contains("30 error: a");
    assertThat(LogDiagnoser.repeatedError(errors.subList(1, 3))).isEmpty();
    String recovered = String.join("\n", errors) + "\nok".repeat(5);
    assertThat(LogDiagnoser.repeatedError(recovered.lines().toList())).isEmpty();
  }
}
