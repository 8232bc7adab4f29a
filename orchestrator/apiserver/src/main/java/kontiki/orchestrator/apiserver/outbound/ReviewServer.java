package kontiki.orchestrator.apiserver.outbound;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.ServerProof;
import kontiki.pki.transport.TlsIdentity;

/**
 * A client for a webhook configured by a kubeconfig file. Sends TokenReviews, SubjectAccessReviews
 * or audit events. Thread-safe.
 */
public final class ReviewServer implements AutoCloseable {
  private static final int ANSWER_MAX_BYTES = 1 << 20;

  private final Kubeconfig config;
  private final HttpsClient client;

  public ReviewServer(Kubeconfig config) {
    this.config = config;
    this.client =
        HttpsClient.createTowards(
            TlsIdentity.ofPem(config.certificate(), config.key(), config.authorities()),
            new ServerProof(config.serverName(), config.authorities()));
  }

  /**
   * Posts a review and returns it with the status filled in.
   *
   * @throws IOException if the call fails or times out
   */
  public JsonObject complete(JsonObject review, Duration patience)
      throws IOException, InterruptedException {
    try {
      return Json.parseObject(post(Json.write(review), patience));
    } catch (TreeSyntaxException e) {
      throw new IOException(config.url() + " returned an invalid review: " + e.getMessage(), e);
    }
  }

  /**
   * Posts a JSON document and returns the response body.
   *
   * @throws IOException if the call fails or times out
   */
  public byte[] post(byte[] document, Duration patience) throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(config.url()))
            .header("content-type", "application/json")
            .header("accept", "application/json")
            .timeout(patience)
            .POST(HttpRequest.BodyPublishers.ofByteArray(document));
    if (!config.token().isEmpty()) {
      request.header("authorization", "Bearer " + config.token());
    }
    HttpResponse<byte[]> answer =
        client.send(
            request.build(),
            HttpResponse.BodyHandlers.limiting(
                HttpResponse.BodyHandlers.ofByteArray(), ANSWER_MAX_BYTES));
    if (answer.statusCode() < 200 || answer.statusCode() > 299) {
      throw new IOException(config.url() + " responded with status " + answer.statusCode());
    }
    return answer.body();
  }

  @Override
  public void close() {
    client.close();
  }
}
