CREATE INDEX IF NOT EXISTS terminated_services_termination ON terminated_services (termination)
