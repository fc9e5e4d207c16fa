version: "3.9"
services:
  vote:
    build: ./vote
    depends_on:
      - redis
    ports:
      - "5000:80"
  result:
    build: ./result
    depends_on:
      - db
    ports:
      - "5001:80"
  tally:
    build:
      context: ./tally
    links:
      - redis
      - db:database
  redis:
    image: redis:alpine
  db:
    image: "postgres:15-alpine"
    environment:
      POSTGRES_USER: postgres
