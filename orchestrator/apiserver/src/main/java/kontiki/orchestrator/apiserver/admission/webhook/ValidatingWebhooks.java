package kontiki.orchestrator.apiserver.admission.webhook;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.apiserver.admission.AdmissionPlugin;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.matching.Matcher;
import kontiki.orchestrator.apiserver.admission.matching.Shown;
import kontiki.orchestrator.apiserver.admission.webhook.Review.Verdict;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.outbound.Callouts;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Calls the matching webhooks of all ValidatingWebhookConfigurations in parallel. Any of them can
 * deny the request. Thread-safe.
 */
public final class ValidatingWebhooks implements AdmissionPlugin {
  private final Webhooks webhooks;
  private final Chooser chooser;
  private final Interview interview;

  private ValidatingWebhooks(Webhooks webhooks, Chooser chooser, Interview interview) {
    this.webhooks = webhooks;
    this.chooser = chooser;
    this.interview = interview;
  }

  static ValidatingWebhooks of(WatchCache configurations, Chooser chooser, Callouts callouts) {
    return new ValidatingWebhooks(new Webhooks(configurations), chooser, new Interview(callouts));
  }

  private record Question(Webhook webhook, ResourceType as) {}

  @Override
  public String name() {
    return "ValidatingAdmissionWebhook";
  }

  @Override
  public void validate(AdmissionRequest request) {
    List<Webhook> all = webhooks.all();
    if (all.isEmpty() || Matcher.isExempt(request)) {
      return;
    }
    List<Question> questions = new ArrayList<>();
    for (Webhook webhook : all) {
      ResourceType as = chooser.choose(webhook, request);
      if (as != null) {
        questions.add(new Question(webhook, as));
      }
    }
    List<@Nullable Verdict> verdicts = ask(questions, request);
    for (int i = 0; i < questions.size(); i++) {
      Verdict verdict = verdicts.get(i);
      if (verdict != null) {
        Interview.heed(questions.get(i).webhook(), request, verdict);
      }
    }
  }

  private List<@Nullable Verdict> ask(List<Question> questions, AdmissionRequest request) {
    List<@Nullable Verdict> verdicts = new ArrayList<>();
    if (questions.size() == 1) {
      verdicts.add(ask(questions.getFirst(), request));
      return verdicts;
    }
    List<CompletableFuture<@Nullable Verdict>> asked = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Question each : questions) {
        asked.add(CompletableFuture.supplyAsync(() -> ask(each, request), threads));
      }
    }
    for (CompletableFuture<@Nullable Verdict> each : asked) {
      try {
        verdicts.add(each.join());
      } catch (CompletionException e) {
        throw e.getCause() instanceof StatusException refused ? refused : e;
      }
    }
    return verdicts;
  }

  private @Nullable Verdict ask(Question question, AdmissionRequest request) {
    return interview.ask(question.webhook(), new Shown(request, question.as()));
  }
}
