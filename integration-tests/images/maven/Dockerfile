FROM outbox-standin/java:local

# The host's own certificate authorities, which a proxy in front of Maven Central needs.
COPY certificates /usr/local/share/ca-certificates
RUN apt-get update -qq \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends openjdk-21-jdk-headless maven \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/* \
    && update-ca-certificates

ENV MAVEN_HOME=/usr/share/maven MAVEN_CONFIG=/root/.m2
CMD ["mvn"]
