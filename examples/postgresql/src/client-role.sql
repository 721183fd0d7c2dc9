-- Gives clients the role app, which is no superuser, and a database of that name. Without APP_PASSWORD, it does nothing.
\set ON_ERROR_STOP on
\set password `printenv APP_PASSWORD || true`
SELECT :'password' <> '' AS has_password \gset
\if :has_password
  SET log_statement = none;
  SET log_min_duration_statement = -1;
  SET log_min_error_statement = panic;
  SELECT 'CREATE ROLE app LOGIN' WHERE to_regrole('app') IS NULL \gexec
  ALTER ROLE app PASSWORD :'password';
  SELECT 'CREATE DATABASE app OWNER app' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = 'app') \gexec
\endif
