# The shop, for development: docker compose up
name: shop

x-logging: &logging
  driver: json-file
  options: { max-size: "10m" }

x-service: &service
  restart: unless-stopped
  logging: *logging
  env_file: [.env]
  depends_on: &needs
    db:
      condition: service_healthy
    migrate:
      condition: service_completed_successfully

services:
  proxy:
    image: traefik:v3.1
    ports: ["80:80"]
    depends_on: [web, api]
  web:
    build: ./web
    environment:
      - API_URL=http://api:8080
  api:
    <<: *service
    build:
      context: ./api
    environment: &settings
      DATABASE_URL: ${DATABASE_URL:-postgres://shop:secret@db:5432/shop}
      REDIS_URL: "redis://cache:6379/0"
      KAFKA_BROKERS: kafka:9092
      LOG_LEVEL: info
    deploy:
      replicas: 3
  payments:
    <<: *service
    build: ./payments
    environment:
      <<: *settings
      PROVIDER: https://payments.example.com
  worker:
    <<: *service
    build: ./api
    command: ["python", "-m", "shop.worker"]
    environment: *settings
  migrate:
    build: ./api
    command: python -m shop.migrate
    depends_on:
      db: { condition: service_healthy }
  db:
    image: postgres:16-alpine
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck:
      test: ["CMD-SHELL", "pg_isready -U shop"]
  cache:
    image: redis:7
  kafka:
    image: confluentinc/cp-kafka:7.6.0
    depends_on: [zookeeper]
  zookeeper:
    image: confluentinc/cp-zookeeper:7.6.0
  adminer:
    image: adminer
    profiles: [debug]
    ports: ["8081:8080"]
  e2e:
    build: ./e2e
    profiles: ["test"]
    depends_on: [proxy]
volumes:
  data:
