# Lambda function that writes its event as a record. Pack it with the client; Lambda has the client's libraries.
from tidemark import Tidemark

orders = Tidemark(sign=True).topic("orders")


def lambda_handler(event: object, context: object) -> int:
    return orders.write(event).offset
