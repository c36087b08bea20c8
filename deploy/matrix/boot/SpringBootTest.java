import static org.junit.jupiter.api.Assertions.assertEquals;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.KeyValueStore;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

class SpringBootTest {
  static class Beans {
    @Bean
    FlotillaClient flotilla() {
      return FlotillaClient.connect(ApplicationTest.secure());
    }
  }

  @Test
  void theClientIsABean() {
    try (ConfigurableApplicationContext context = SpringApplication.run(Beans.class)) {
      KeyValueStore store = context.getBean(KeyValueStore.class);
      store.put("boot", SpringBootVersion.getVersion()).join();
      assertEquals(Optional.of(System.getProperty("boot")), store.get("boot").join());
    }
  }
}
