package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.cri.pb.AuthConfig;
import kontiki.node.cri.pb.Image;
import kontiki.node.kubelet.settings.ImagePullSettings;
import kontiki.node.kubelet.settings.KubeletSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImagePullRecordsTest {
  private static final String NAME = "registry.example/private:1";
  private static final Image IMAGE =
      Image.newBuilder()
          .setId("sha256:0a")
          .addRepoTags(NAME)
          .addRepoDigests("registry.example/private@sha256:1b")
          .build();
  private static final AuthConfig SECRET =
      AuthConfig.newBuilder().setUsername("a").setPassword("b").build();

  @TempDir private Path directory;
  private final FakeRuntime runtime = new FakeRuntime(InstantSource.system());

  /** For tests whose pulls outlive them, and so cannot use a temporary directory. */
  static ImagePullRecords unused() {
    return new ImagePullRecords(
        Path.of("target/image-pulls"),
        new FakeRuntime(InstantSource.system()),
        KubeletSettings.DEFAULT.images().verification());
  }

  private ImagePullRecords open() {
    return new ImagePullRecords(
        directory, runtime, KubeletSettings.DEFAULT.images().verification());
  }

  private boolean allows(String uid, String name, AuthConfig... credentials) {
    ImagePullManager pulls =
        new ImagePullManager(
            runtime,
            (_, _, _, _, _) -> {},
            (_, _) -> List.of(credentials),
            InstantSource.system(),
            ImagePullSettings.DEFAULT,
            open());
    return pulls.ensure(
            new PodBuilder().withNewMetadata().withUid(uid).endMetadata().build(),
            new ContainerBuilder().withImage(name).withImagePullPolicy("Never").build(),
            0,
            () -> {})
        instanceof ImagePullManager.State.Present;
  }

  private void pull(AuthConfig credentials) throws IOException {
    ImagePullRecords records = open();
    Path intent = records.begin(NAME);
    runtime.addImage(IMAGE);
    records.accept("owner", NAME, credentials);
    records.finish(intent, true);
  }

  @Test
  void privateImageNeedsTheSameCredentials() throws IOException {
    pull(SECRET);
    assertThat(allows("owner", NAME)).isTrue();
    assertThat(allows("other", NAME)).isFalse();
    assertThat(allows("other", IMAGE.getId())).isFalse();
    assertThat(allows("other", NAME, SECRET.toBuilder().setPassword("c").build())).isFalse();
    assertThat(allows("replica", NAME, SECRET)).isTrue();
    assertThat(allows("replica", NAME)).as("after a rotation").isTrue();
    pull(AuthConfig.getDefaultInstance());
    assertThat(allows("other", NAME)).isTrue();
  }

  @Test
  void imageOfAnInterruptedPullIsNotPreloaded() throws IOException {
    open().begin(NAME);
    runtime.addImage(IMAGE);
    assertThat(allows("other", NAME)).isFalse();
    open().begin("registry.example/next");
    assertThat(allows("other", NAME)).isFalse();
  }

  @Test
  void failedPullLeavesAPreloadedImageUsable() throws IOException {
    runtime.addImage(IMAGE);
    open().begin(NAME);
    assertThat(allows("other", NAME)).isTrue();
  }

  @Test
  void imageThatIsLoadedAfterAFailedPullIsPreloaded() throws IOException {
    open().begin(NAME);
    runtime.addImage(IMAGE.toBuilder().clearRepoDigests().build());
    assertThat(allows("other", NAME)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "NeverVerify, x, true",
    "AlwaysVerify, registry.example/*, false",
    "NeverVerifyAllowlistedImages, registry.example/*, true",
    "NeverVerifyAllowlistedImages, registry.example/priv, false"
  })
  void policyDecidesOnPreloadedImages(String policy, String allowlist, boolean allowed)
      throws IOException {
    KubeletSettings settings =
        KubeletSettings.DEFAULT
            .with("imagePullCredentialsVerificationPolicy", policy)
            .with("preloadedImagesVerificationAllowlist", allowlist);
    assertThat(
            new ImagePullRecords(directory, runtime, settings.images().verification())
                .allows("u", NAME, IMAGE, List::of))
        .isEqualTo(allowed);
  }
}
