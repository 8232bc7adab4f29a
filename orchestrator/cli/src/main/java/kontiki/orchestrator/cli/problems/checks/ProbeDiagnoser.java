package kontiki.orchestrator.cli.problems.checks;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.objects.PodFacts;

/** Compares the error of a probe with the container's spec. */
record ProbeDiagnoser(PodObservations observed, ContainerView container, String type) {
  private static final int LOW_CPU_MILLIS = 100;
  static final Pattern LISTENING =
      Pattern.compile(
          "(?i)(?:listening|running|serving HTTP)"
              + " on\\b(?!.{0,40}\\d\\d:\\d\\d:\\d\\d)(.{0,40}?)(?::|port"
              + " )(\\d{2,5})(?![\\d:])");
  private static final List<MessageRule> RULES =
      List.of(
          new MessageRule(
              "HTTP response to HTTPS|plaintext connection|unrecognized SSL|not an SSL|not look"
                  + " like a TLS",
              "it uses HTTPS, but the port serves plain HTTP",
              "set the probe's scheme to HTTP"),
          new MessageRule(
              "exec: \"([^\"]+)\".*(?:not found|no such file)",
              "its command %s is not in the image",
              "use httpGet or a command that the image has, with each argument as an item of its"
                  + " own"));

  private ObjectView probe() {
    return container.spec().at(type + "Probe");
  }

  private String port() {
    return container.spec().portNumber(probe().probePort());
  }

  Diagnosis explain(String error) {
    String lower = error.toLowerCase(Locale.ROOT);
    String next = "correct the probe, or fix what it tests";
    if (!probe().probePort().isEmpty() && !port().matches("\\d+")) {
      return new Diagnosis(
          "the container has no port named " + port(),
          "use the name or number of one of its ports");
    }
    if (!probe().probePort().isEmpty() && lower.contains("connection refused")) {
      return refused();
    }
    if (error.contains("statuscode: ")) {
      String status = MessageRule.after("statuscode: ", error);
      return new Diagnosis(
          "GET " + probe().text("httpGet", "path") + " returns " + status,
          status.startsWith("401") || status.startsWith("403")
              ? "probe a path that needs no authentication"
              : next);
    }
    if (Stream.of("timeout", "timed out", "deadline exceeded").anyMatch(lower::contains)) {
      String cpu = container.spec().text("resources", "limits", "cpu");
      String summary = "it times out after " + probe().number("timeoutSeconds") + " s";
      if (probe().text("httpGet", "scheme").equals("HTTPS") && !port().endsWith("443")) {
        return new Diagnosis(
            summary + " with the scheme HTTPS, and port " + port() + " may serve plain HTTP",
            "if it does, set the probe's scheme to HTTP; otherwise raise timeoutSeconds");
      }
      return !cpu.isEmpty() && Quantity.parse(cpu).milli() < LOW_CPU_MILLIS
          ? new Diagnosis(
              summary + ", probably because of the CPU limit of " + cpu,
              "raise the CPU limit, or timeoutSeconds")
          : new Diagnosis(summary, "raise timeoutSeconds, or find out why the application is slow");
    }
    return MessageRule.apply(RULES, "", error).orElse(new Diagnosis(error, next));
  }

  private Diagnosis refused() {
    String host = probe().text("httpGet", "host") + probe().text("tcpSocket", "host");
    if (!host.isEmpty() && !container.pod().isTrue("spec", "hostNetwork")) {
      return new Diagnosis(
          "the kubelet connects from the node to the probe's host " + host + ", not to the pod",
          "remove host from the probe");
    }
    ObjectView pod = container.pod();
    PodFacts.PortState state =
        observed.port(pod, pod.text("status", "podIP"), "TCP", Integer.parseInt(port()));
    // Another container of the pod may own the sockets, while this one is still starting.
    if (state.listening() == PodFacts.Listening.OTHER_ADDRESS
        || (state.refuses()
            && pod.list("spec", "containers").size() == 1
            && !observed.facts(pod).list("listeners").isEmpty())) {
      return new Diagnosis("the pod refuses it, because " + state.summary(), state.fix());
    }
    Diagnosis refused =
        new Diagnosis(
            "nothing listens on port " + port() + " of the pod's IP address",
            "probe the port that the application listens on, and check that it listens on 0.0.0.0");
    if (CommandFacts.listensOnLoopback(container.spec(), port())) {
      return refused.withDetail(CommandFacts.loopback("its command or env shows that it"));
    }
    List<ObjectView> ports = container.spec().list("ports");
    String port = port();
    if (!type.equals("readiness")
        && (ports.isEmpty()
            || ports.stream().anyMatch(one -> one.scalar("containerPort").equals(port)))
        && (type.equals("startup") || !container.spec().at("startupProbe").exists())) {
      long seconds =
          probe().number("initialDelaySeconds")
              + probe().number("periodSeconds") * probe().number("failureThreshold");
      refused =
          refused.withText(
              "%s within the %s s that the probe allows for the start"
                  .formatted(refused.summary(), seconds),
              "the application probably starts more slowly: "
                  + (type.equals("startup") ? "raise failureThreshold" : "add a startupProbe")
                  + "; otherwise correct the port");
    }
    return refused.withLogRule(this::listensElsewhere);
  }

  private Optional<Diagnosis> listensElsewhere(String line) {
    Matcher match = MessageRule.matcher(LISTENING, line);
    if (!match.find()) {
      return Optional.empty();
    }
    if (!match.group(2).equals(port())) {
      return Optional.of(
          new Diagnosis(
              "its log says that it listens on port " + match.group(2),
              "make the probe's port and the application's agree"));
    }
    return Optional.of(CommandFacts.loopback("its log shows that it"))
        .filter(_ -> Stream.of("127.0.0.1", "localhost").anyMatch(match.group(1)::contains));
  }
}
