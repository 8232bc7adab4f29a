package kontiki.node.kubelet.pod;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import kontiki.node.kubelet.image.ImageNames;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegistryPatternTest {
  @ParameterizedTest
  @CsvSource({
    "https://index.docker.io/v1/, busybox, true",
    "docker.io, kontiki/kubia:1, true",
    "https://docker.io/v2/, kontiki/kubia:1, true",
    "registry.example.com, registry.example.com/a/b, true",
    "registry.example.com, registry.example.com:5000/a, false",
    "registry.example.com:5000, registry.example.com:5000/a, true",
    "registry.example.com/team, registry.example.com/team/a, true",
    "registry.example.com/team, registry.example.com/other/a, false",
    "*.example.com, registry.example.com/a, true",
    "*.example.com, a.b.example.com/a, false",
    "*.example.com, example.com/a, false",
    "registry.example.com, registryXexample.com/a, false"
  })
  void matchesImagesUnderItsPath(String entry, String image, boolean covers) {
    assertThat(RegistryPattern.of(entry).covers(RegistryPattern.of(ImageNames.repository(image))))
        .isEqualTo(covers);
  }

  @Test
  void sortsMostSpecificFirst() {
    List<String> sorted =
        Stream.of("*.example.com", "r.example.com", "r.example.com/a/b", "r.example.com/a")
            .map(RegistryPattern::of)
            .sorted()
            .map(name -> name.host() + name.path())
            .toList();
    assertThat(sorted)
        .containsExactly("r.example.com/a/b", "r.example.com/a", "r.example.com", "*.example.com");
  }
}
