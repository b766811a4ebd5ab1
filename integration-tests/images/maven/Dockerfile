FROM outbox-standin/java:local

# The host's own certificate authorities, which a proxy in front of Maven Central needs.
COPY certificates /usr/local/share/ca-certificates
RUN apt-get update -qq \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends openjdk-25-jdk-headless \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/* \
    && update-ca-certificates

COPY apache-maven-* /usr/share/maven/
RUN ln -s /usr/share/maven/bin/mvn /usr/bin/mvn

ENV MAVEN_HOME=/usr/share/maven MAVEN_CONFIG=/root/.m2
CMD ["mvn"]
