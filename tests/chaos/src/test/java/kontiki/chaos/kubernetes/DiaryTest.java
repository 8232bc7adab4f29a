package kontiki.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiaryTest {
  private final Diary diary = new Diary();

  @Test
  void anotherPodGoesOnAndAReadingMayBeCutShort() {
    diary.compare("1000001 a\n1000002 a\n");
    diary.compare("1000001 a\n10000");
    diary.compare("1000001 a\n1000002 a\n1000003 b\n");
    assertThat(diary.fault()).isEmpty();
    assertThat(diary.length()).isEqualTo(3);
  }

  @Test
  void aLostPageIsFoundWhenTheDiaryHasGrownAgain() {
    diary.compare("1000001 a\n1000002 a\n");
    diary.compare("1000001 a\n1000002 b\n1000003 b\n");
    assertThat(diary.fault())
        .hasValue("line 2 of its diary says 1000002 b, and has said 1000002 a");
  }

  @Test
  void twoWritersAreFoundAndNotForgotten() {
    diary.compare("1000001 a\n1000002 a\n1000002 b\n");
    diary.compare("1000001 a\n1000002 a\n1000003 a\n");
    assertThat(diary.fault()).hasValue("line 3 of its diary says 1000002 b");
  }
}
