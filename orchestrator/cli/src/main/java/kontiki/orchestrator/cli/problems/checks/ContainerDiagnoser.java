package kontiki.orchestrator.cli.problems.checks;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains why a container does not start, exits or fails its probes. */
record ContainerDiagnoser(SnapshotIndex index, DependencyDiagnoser dependencies) {
  /** How programs exit after SIGTERM or SIGKILL. A Go program that is PID 1 exits with 2. */
  private static final Set<Long> STOPPED_EXIT_CODES = Set.of(0L, 2L, 137L, 143L);

  /** Kubelets drop most events of a crash loop, so its first ones may expire without successors. */
  private static final Duration EVENT_LIFETIME = Duration.ofHours(1);

  private static final Pattern NOT_FOUND =
      Pattern.compile("\\b(configmap|secret) \"([^\"]+)\" not found");

  /** A path in such a command is an argument, so it says nothing about the mounts. */
  private static final List<MessageRule> COMMAND_RULES =
      List.of(
          new MessageRule(
              "exec: \"(-[^\"]*)\"",
              "the flag %s is run as the command, because command replaces the image's ENTRYPOINT"
                  + " and args its CMD",
              "put the program in command, and its flags in args"),
          new MessageRule(
              "exec: \"([^\" ]+ [^\"]*)\"",
              "\"%s\" is a single item of command, so it is taken as the program's name",
              "make each argument an item of its own, or use sh -c"));

  private static final List<MessageRule> START_RULES =
      List.of(
          new MessageRule(
              "exec: \"([^\"]+)\".*(?:not found|no such file)",
              "the command %s is not in the image",
              "correct command and args; each argument is an item of its own"),
          new MessageRule(
              "exec: \"([^\"]+)\".*(?:permission denied|is a directory)",
              "the command %s is not executable",
              "correct the command, or the file's mode"),
          new MessageRule(
              "runAsNonRoot and image will run as root|breaks non-root policy",
              "it would run as root, which runAsNonRoot forbids",
              "set runAsUser to a UID other than 0"),
          new MessageRule(
              "non-numeric user",
              "runAsNonRoot needs a numeric user, and the image has a name",
              "set runAsUser to that user's UID"),
          new MessageRule(
              "OOM-killed|memory limit too low",
              "its memory limit is too low",
              "raise the limit, and check its unit: m is a thousandth of a byte, unlike Mi"),
          new MessageRule(
              "to rootfs at \"([^\"]+)\".*not a directory",
              "the mount at %s puts a directory on a file, or the reverse",
              "check mountPath, and that the volume has the subPath"));

  private static final List<MessageRule> KEY_RULES =
      List.of(
          new MessageRule(
              "couldn't find key (\\S+) in (\\w+) [\\w-]+/(\\S+)",
              "%2$s %3$s has no key %1$s",
              "add the key, or correct the reference in env"));

  Diagnosis waiting(ContainerView container) {
    ObjectView waiting = container.state("waiting");
    String image = container.spec().text("image");
    return switch (waiting.text("reason")) {
      case "ErrImagePull", "ImagePullBackOff" ->
          new ImagePullDiagnoser(index).explain(container, image);
      case "InvalidImageName" ->
          new Diagnosis(
              "the image name " + image + " of " + container.title() + " is not valid",
              "correct the name: look for capital letters, spaces and variables that were not"
                  + " replaced");
      case "ErrImageNeverPull" ->
          new Diagnosis(
              "image " + image + " is not on the node, and imagePullPolicy is Never",
              "load the image on the node, or change imagePullPolicy");
      case "PostStartHookError" -> postStartHook(container);
      default ->
          missingReference(container.pod(), waiting.explanation())
              .or(() ->
                  MessageRule.apply(KEY_RULES, "", waiting.explanation())
                      .map(one ->
                          one.withKey(container.pod().namespace(), one.summary())
                              .withEvidence(keys(container, one.summary()))))
              .orElseGet(() -> cannotStart(container, waiting.explanation()));
    };
  }

  private String keys(ContainerView container, String summary) {
    return container
        .envSources()
        .filter(one -> summary.startsWith(one.title() + " "))
        .map(one -> index.find(one).dataKeys())
        .filter(keys -> !keys.isEmpty())
        .findFirst()
        .map(keys -> "its keys: " + String.join(", ", keys))
        .orElse("");
  }

  /** The kubelet's message serves a user who may not list Secrets. */
  Optional<Diagnosis> missingReference(ObjectView pod, String message) {
    return PodReferences.required(pod)
        .filter(index::isMissing)
        .findFirst()
        .or(() ->
            MessageRule.matcher(NOT_FOUND, message)
                .results()
                .findFirst()
                .map(match ->
                    pod.sibling(
                        match.group(1).equals("secret") ? "Secret" : "ConfigMap", match.group(2)))
                .filter(target -> !index.find(target).exists()))
        .map(target -> index.missing(pod, target, "so the pod cannot start"));
  }

  Function<String, Optional<Diagnosis>> logRule(ContainerView container) {
    return new LogLineDiagnoser(index, dependencies, container)::explain;
  }

  private Diagnosis cannotStart(ContainerView container, String message) {
    String prefix = container.title() + " cannot start: ";
    return MessageRule.apply(COMMAND_RULES, prefix, message)
        .or(() ->
            new MountDiagnoser(index, container)
                .explain(message)
                .or(() ->
                    ResourceDiagnoser.memoryVolume(container)
                        .filter(_ -> message.contains("OOM-killed")))
                .map(one -> one.withText(prefix + one.summary(), one.nextStep())))
        .or(() -> MessageRule.apply(START_RULES, prefix, message))
        .orElseGet(() ->
            new Diagnosis(
                prefix + MessageRule.after("container process: ", message),
                "correct the container's spec"));
  }

  Diagnosis failedPod(ObjectView pod) {
    String message = pod.at("status").explanation();
    if (pod.text("status", "reason").equals("Evicted")) {
      Diagnosis evicted =
          new Diagnosis(
              "the pod was evicted: " + message,
              "make the pod use less, or raise %s; then delete the failed pod"
                  .formatted(
                      message.contains("EmptyDir")
                          ? "the volume's sizeLimit"
                          : "its request or limit"));
      return message.contains("he node ")
          ? evicted.causedBy(pod.node(), "KubeNodePressure")
          : evicted;
    }
    return ContainerView.failed(pod)
        .filter(_ -> message.isEmpty())
        .map(one -> exit(one, false))
        .orElseGet(() ->
            new Diagnosis(
                "the pod failed" + (message.isEmpty() ? "" : ": " + message),
                "correct the pod's spec, and recreate the pod"));
  }

  Diagnosis exit(ContainerView container, boolean repeats) {
    ObjectView exit = container.lastExit();
    long code = exit.number("exitCode");
    if (container.ranOutOfMemory()) {
      Diagnosis memory =
          new Diagnosis(
                  container.describeExit(),
                  "raise the memory limit, or make the application use less")
              .withKey(index.topOwner(container.pod()), container.name(), "memory");
      return new ResourceDiagnoser(index)
          .outOfMemory(container)
          .map(memory::withDetail)
          .orElse(memory);
    }
    if (Set.of("StartError", "ContainerCannotRun").contains(exit.text("reason"))) {
      return cannotStart(container, exit.explanation());
    }
    Optional<Diagnosis> killed = killedByKubelet(container);
    if (killed.isPresent()) {
      // A health endpoint may report the state of another Service.
      return probeFailures(container, "liveness")
              .anyMatch(one -> one.message().contains("statuscode: 5"))
          ? dependencies.explain(container.pod(), killed.get())
          : killed.get();
    }
    if (container.spec().isTrue(CommandFacts.SPLIT_SCRIPT)) {
      return new Diagnosis(
          container.describeExit()
              + ", probably because sh -c runs only the first item after it, without the other"
              + " arguments",
          "put the whole script in one item");
    }
    if (code == 0) {
      return new Diagnosis(
              "the command of %s finishes without an error, so it is restarted again and again"
                  .formatted(container.title()),
              "keep the process in the foreground, or use a Job for a task that finishes")
          .withLogRule(logRule(container));
    }
    String meaning =
        switch ((int) code) {
          case 126 -> " (command not executable)";
          case 127 -> " (command not found)";
          case 134 -> " (aborted)";
          case 137 -> " (killed by SIGKILL)";
          case 139 -> " (segmentation fault)";
          default -> "";
        };
    Diagnosis crash =
        new Diagnosis(
            container.title()
                + (repeats ? " keeps exiting" : " exited")
                + " with code "
                + code
                + meaning,
            LogDiagnoser.READ_LOG);
    crash =
        LogDiagnoser.refine(crash, exit.text("message").lines().toList())
            .withLogRule(logRule(container));
    crash = DiskChecks.of(index).blameExhaustedDisk(container.pod(), crash);
    return meaning.isEmpty() ? dependencies.explain(container.pod(), crash) : crash;
  }

  /**
   * Returns the hook or probe for which the kubelet stopped the container. A container that crashes
   * by itself also fails probes, but too few, or it does not run long enough.
   */
  Optional<Diagnosis> killedByKubelet(ContainerView container) {
    Instant started = container.lastExit().time("startedAt");
    Instant finished = container.lastExit().time("finishedAt");
    if (started == null || finished == null || container.ranOutOfMemory()) {
      return Optional.empty();
    }
    boolean stopped = STOPPED_EXIT_CODES.contains(container.lastExit().number("exitCode"));
    if (stopped && warnings(container, "FailedPostStartHook", "").findAny().isPresent()) {
      return Optional.of(postStartHook(container));
    }
    Optional<Diagnosis> likely = Optional.empty();
    for (String type : List.of("liveness", "startup")) {
      ObjectView probe = container.spec().at(type + "Probe");
      List<Problem.Warning> failures = probeFailures(container, type).toList();
      long threshold = probe.number("failureThreshold");
      long kills = stopped ? 1 : Math.max(1, container.status().number("restartCount"));
      long earliestSeconds =
          probe.number("initialDelaySeconds") + (threshold - 1) * probe.number("periodSeconds");
      long spareSeconds = Duration.between(started, finished).toSeconds() + 1 - earliestSeconds;
      if (!failures.isEmpty()
          && failures.stream().mapToLong(Problem.Warning::count).sum() >= threshold * kills
          && spareSeconds >= 0) {
        return Optional.of(probe(container, type, failures.getFirst()));
      }
      if (probe.exists() && spareSeconds >= 0 && looksKilled(container, probe, spareSeconds)) {
        likely =
            Optional.of(
                new Diagnosis(
                        "the %s probe of %s probably fails, so the kubelet kills it"
                            .formatted(type, container.title()),
                        "delete the pod, and read the probe's error in the events of the new one")
                    .withEvidence(
                        "the events have expired, but the exit code and the length of the last run"
                            + " fit the probe")
                    .withKey(index.topOwner(container.pod()), container.name(), "probe"));
      }
    }
    return likely;
  }

  private boolean looksKilled(ContainerView container, ObjectView probe, long spareSeconds) {
    long code = container.lastExit().number("exitCode");
    long tolerance =
        2 * probe.number("periodSeconds")
            + probe.number("failureThreshold") * probe.number("timeoutSeconds");
    return index.isOlder(container.pod().created(), EVENT_LIFETIME)
        && (code == 137 || code == 143 || (code == 0 && spareSeconds <= tolerance));
  }

  private Diagnosis postStartHook(ContainerView container) {
    return new Diagnosis(
            "the postStart hook of %s fails, so the kubelet kills the container"
                .formatted(container.title()),
            "fix or remove lifecycle.postStart")
        .withKey(index.topOwner(container.pod()), container.name(), "postStart");
  }

  Diagnosis probe(ContainerView container, String type, Problem.Warning failure) {
    ObjectView probe = container.spec().at(type + "Probe");
    String port = probe.probePort();
    Diagnosis detail =
        new ProbeDiagnoser(index.observations(), container, type)
            .explain(MessageRule.after(": ", failure.message() + " ").strip());
    String error = detail.summary();
    String declared =
        container.spec().list("ports").stream()
            .map(one -> one.scalar("containerPort"))
            .collect(Collectors.joining(", "));
    return new Diagnosis(
            "the %s probe of %s fails%s%s"
                .formatted(
                    type,
                    container.title(),
                    type.equals("readiness") ? "" : ", so the kubelet kills it",
                    error.isEmpty() ? "" : ": " + error),
            detail.nextStep())
        .withLogRule(line ->
            detail
                .logRule()
                .apply(line)
                .or(() ->
                    logRule(container)
                        .apply(line)
                        .filter(_ -> !failure.message().contains("statuscode: 4"))))
        .withEvidence(failure.message())
        .withEvidence(
            port.isEmpty() || declared.isEmpty() ? "" : "the container declares port " + declared)
        .withKey(index.topOwner(container.pod()), container.name(), "probe");
  }

  /** Returns the newest first. */
  Stream<Problem.Warning> probeFailures(ContainerView container, String type) {
    return warnings(container, "Unhealthy", type + " probe");
  }

  private Stream<Problem.Warning> warnings(ContainerView container, String reason, String prefix) {
    return index
        .warnings(container)
        .filter(one ->
            one.reason().equals(reason)
                && one.message().regionMatches(true, 0, prefix, 0, prefix.length()));
  }
}
