package io.outboxcdc.boot;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** An application with no outbox configuration of its own. */
@SpringBootConfiguration
@EnableAutoConfiguration
class Application {

    static final boolean IS_BOOT_4 = !SpringBootVersion.getVersion().startsWith("3");

    static final String WITHOUT_JPA =
            "spring.autoconfigure.exclude=org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration,"
                    + "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration";

    /** Off unless a test needs it, because the faulty events of this package would be reported at every start. */
    static final String EXTERNALIZATION = "spring.modulith.events.externalization.enabled=";

    static SpringApplicationBuilder on(String url, String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties("spring.datasource.url=" + url, EXTERNALIZATION + false)
                .properties(properties);
    }
}
