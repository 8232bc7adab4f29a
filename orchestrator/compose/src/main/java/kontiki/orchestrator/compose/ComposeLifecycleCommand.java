package kontiki.orchestrator.compose;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.cli.KubeconfigOptions;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.run.ProjectApplier;
import kontiki.orchestrator.compose.run.ProjectClient;
import kontiki.orchestrator.compose.run.ProjectRemover;
import kontiki.orchestrator.compose.run.ProjectRollout;
import kontiki.orchestrator.compose.run.ServiceStopper;
import kontiki.orchestrator.compose.translate.ObjectNames;
import kontiki.orchestrator.compose.translate.ProjectObject;
import kontiki.orchestrator.compose.translate.ProjectTranslator;
import kontiki.orchestrator.compose.translate.ServicePlan;
import kontiki.orchestrator.compose.translate.VolumeGroups;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code kontiki compose start}, {@code stop} and {@code restart}. They act on the workloads as
 * they are in the cluster, and read the files only to select and order them.
 */
abstract class ComposeLifecycleCommand extends AbstractComposeCommand {
  @Mixin private final KubeconfigOptions kubeconfig = new KubeconfigOptions();
  @Mixin final WaitTimeoutOption timeout = new WaitTimeoutOption();

  @Parameters(paramLabel = "SERVICE", description = "Only these services.")
  List<String> services = List.of();

  @Command(
      name = "start",
      description = "Start stopped services and their dependencies, and wait for them.",
      footer = {"", "Example:", "  kontiki compose start web"})
  static final class Start extends ComposeLifecycleCommand {
    @Option(names = "--wait", description = "Wait for the services. This is always the case.")
    boolean wait;

    @Override
    ComposeProject select() {
      return load(services);
    }

    @Override
    int run(ProjectClient client, List<ServicePlan> plans) throws InterruptedException {
      if (client.workloads().isEmpty()) {
        throw new ComposeException(
            "the project has no services to start; create them with 'kontiki compose up'");
      }
      return start(client, plans);
    }
  }

  @Command(
      name = "stop",
      description = "Stop services, each before its dependencies. Files outside volumes are lost.",
      footer = {"", "Example:", "  kontiki compose stop -t 5 worker"})
  static class Stop extends ComposeLifecycleCommand {
    @Mixin private final GracePeriodOption grace = new GracePeriodOption();

    @Override
    ComposeProject select() {
      return loader().load(services, false, (_, _) -> List.of());
    }

    @Override
    int run(ProjectClient client, List<ServicePlan> plans) throws InterruptedException {
      ProjectRemover remover =
          new ProjectRemover(client, InstantSource.system(), timeout.duration(), err());
      remover.checkVolumesAreMoved(plans.stream().map(ServicePlan::name).toList());
      plans.forEach(plan -> grace.warnIfLonger(plan.workload(), this::warn));
      List<ServicePlan> left = new ArrayList<>(plans);
      while (!left.isEmpty()) {
        Set<String> needed =
            left.stream()
                .flatMap(plan -> plan.startup().dependencies().stream())
                .map(ServicePlan.Dependency::service)
                .collect(Collectors.toSet());
        List<ServicePlan> next =
            left.stream().filter(plan -> !needed.contains(plan.name())).toList();
        new ServiceStopper(client)
            .stop(next.stream().map(ServicePlan::workload).toList(), grace.seconds(), remover);
        next.forEach(plan -> err().println(plan.name() + ": stopped"));
        left.removeAll(next);
      }
      return 0;
    }
  }

  @Command(
      name = "restart",
      description = {
        "Stop services and start them again. Files outside volumes are lost.",
        "Changes to the files are not applied; use 'up' for that."
      },
      footer = {"", "Example:", "  kontiki compose restart proxy"})
  static final class Restart extends Stop {
    @Option(
        names = "--no-deps",
        description = "Do not restart the services that depend on these with 'restart: true'.")
    private boolean noDependents;

    @Override
    ComposeProject select() {
      Map<String, ComposeNode> enabled = loader().loadUnchecked().services();
      services = new ArrayList<>(services);
      for (int i = 0; i < services.size() && !noDependents; i++) {
        String dependency = services.get(i);
        enabled.forEach((name, service) -> {
          if (service.get("depends_on", dependency, "restart").isTrue()
              && !services.contains(name)) {
            services.add(name);
          }
        });
      }
      return super.select();
    }

    @Override
    int run(ProjectClient client, List<ServicePlan> plans) throws InterruptedException {
      super.run(client, plans);
      Map<String, ProjectObject> stopped = client.workloads();
      return start(
          client,
          plans.stream()
              .map(plan ->
                  ServicePlan.ofExisting(
                      stopped.getOrDefault(plan.name(), plan.workload()), plan.startup()))
              .toList());
    }
  }

  /** Loads the services that the command acts on. */
  abstract ComposeProject select();

  abstract int run(ProjectClient client, List<ServicePlan> plans) throws InterruptedException;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Optional<ComposeProject> files = hasFiles() ? Optional.of(select()) : Optional.empty();
    try (ProjectClient client = connect(kubeconfig, projectName())) {
      Map<String, ProjectObject> workloads = client.workloads();
      workloads.values().removeIf(ProjectObject::isOneOff);
      Map<String, ServicePlan.Startup> selected = new LinkedHashMap<>();
      if (files.isPresent()) {
        VolumeGroups groups = new VolumeGroups(files.get());
        for (String key : files.get().services().keySet()) {
          ServicePlan.Startup startup = ProjectTranslator.startup(files.get(), key, groups);
          if (selected.put(ObjectNames.dnsLabel(key), startup) != null) {
            throw new ComposeException(
                "another service has the same object name as " + key + "; rename one of them");
          }
        }
      } else {
        for (String name : services.isEmpty() ? workloads.keySet() : checkServices(services)) {
          if (!workloads.containsKey(name)) {
            throw new ComposeException("no such service in the cluster: " + name);
          }
          selected.put(
              name, new ServicePlan.Startup(List.of(), timeout.duration(), false, List.of()));
        }
      }
      List<ServicePlan> plans = new ArrayList<>();
      selected.forEach((name, startup) -> {
        ProjectObject workload = workloads.get(name);
        if (workload == null) {
          warn(
              "the service %s is not in the cluster; create it with 'kontiki compose up'"
                  .formatted(name));
        } else {
          plans.add(ServicePlan.ofExisting(workload, startup));
        }
      });
      return run(client, plans);
    }
  }

  final int start(ProjectClient client, List<ServicePlan> plans) throws InterruptedException {
    return report(
        client.project(),
        new ProjectRollout(new ProjectApplier(client, plans), InstantSource.system(), err())
            .run(timeout.duration()));
  }
}
